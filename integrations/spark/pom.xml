<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.grape</groupId>
        <artifactId>grape-integrations</artifactId>
        <version>0.5.0</version>
    </parent>
    <artifactId>grape-spark</artifactId>
    <name>Grape connector for Apache Spark</name>
    <description>Writes Spark DataFrames and streams to Grape</description>
    <properties>
        <grape.module.name>io.grape.spark</grape.module.name>
        <maven.compiler.release>17</maven.compiler.release>
        <!-- One of the test classes is a Spark job. -->
        <maven.compiler.testRelease>17</maven.compiler.testRelease>
        <spark.version>4.3.0</spark.version>
        <!-- integrations/run names its tests, which would otherwise turn coverage off. For a single test, pass -Djacoco.skip. -->
        <jacoco.skip>${skipTests}</jacoco.skip>
    </properties>
    <dependencyManagement>
        <dependencies>
            <!-- In tests, Spark's Jackson 2 and Grape's Jackson 3 share this artifact. -->
            <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>2.22</version></dependency>
        </dependencies>
    </dependencyManagement>
    <dependencies>
        <!-- Optional, because the shaded jar contains them. -->
        <dependency><groupId>io.grape</groupId><artifactId>grape-mapping</artifactId><optional>true</optional></dependency>
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><optional>true</optional></dependency>
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId><optional>true</optional></dependency>
        <dependency><groupId>io.qdrant</groupId><artifactId>client</artifactId><optional>true</optional></dependency>
        <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><optional>true</optional></dependency>

        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_2.13</artifactId><version>${spark.version}</version><scope>provided</scope></dependency>

        <dependency><groupId>io.grape</groupId><artifactId>grape-cli</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.spark</groupId><artifactId>spark-mllib_2.13</artifactId><version>${spark.version}</version><scope>test</scope></dependency>
        <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    </dependencies>
    <build>
        <plugins>
            <!-- The client and its modules need Java 21, so the batching that they share with the connector is compiled again. -->
            <plugin>
                <artifactId>maven-compiler-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-compile</id>
                        <configuration>
                            <compileSourceRoots>
                                <root>${project.build.sourceDirectory}</root>
                                <root>${grape.root}/common/src/main/java</root>
                            </compileSourceRoots>
                            <includes>
                                <include>io/grape/spark/**/*.java</include>
                                <include>io/grape/common/BoundedBatch.java</include>
                            </includes>
                            <implicit>none</implicit>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-javadoc-plugin</artifactId>
                <configuration>
                    <sourcepath>${project.build.sourceDirectory};${grape.root}/common/src/main/java</sourcepath>
                    <sourceFileIncludes><include>io/grape/spark/**/*.java</include></sourceFileIncludes>
                </configuration>
            </plugin>
            <!-- The jar is built and shaded before the tests, which submit it to Spark. -->
            <plugin>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-jar</id>
                        <phase>process-classes</phase>
                        <configuration><forceCreation>true</forceCreation></configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-shade-plugin</artifactId>
                <version>3.6.2</version>
                <executions>
                    <execution>
                        <phase>process-test-classes</phase>
                        <goals><goal>shade</goal></goals>
                        <configuration>
                            <createDependencyReducedPom>false</createDependencyReducedPom>
                            <artifactSet>
                                <includes>
                                    <include>io.grape</include>
                                    <include>io.grpc</include>
                                    <include>io.perfmark</include>
                                    <include>io.qdrant</include>
                                    <include>com.google.code.gson</include>
                                    <include>com.google.guava</include>
                                    <include>com.google.protobuf</include>
                                </includes>
                            </artifactSet>
                            <relocations>
                                <relocation><pattern>io.grape.common</pattern><shadedPattern>io.grape.spark.shaded.io.grape.common</shadedPattern></relocation>
                                <relocation><pattern>com.google</pattern><shadedPattern>io.grape.spark.shaded.com.google</shadedPattern></relocation>
                                <relocation><pattern>io.grpc</pattern><shadedPattern>io.grape.spark.shaded.io.grpc</shadedPattern></relocation>
                                <relocation><pattern>io.perfmark</pattern><shadedPattern>io.grape.spark.shaded.io.perfmark</shadedPattern></relocation>
                                <relocation><pattern>io.qdrant</pattern><shadedPattern>io.grape.spark.shaded.io.qdrant</shadedPattern></relocation>
                            </relocations>
                            <filters>
                                <filter>
                                    <artifact>*:*</artifact>
                                    <excludes>
                                        <!-- Without its native libraries, Netty uses the JDK's sockets and TLS. -->
                                        <exclude>META-INF/native*/**</exclude>
                                        <exclude>**/module-info.class</exclude>
                                        <exclude>**/*.proto</exclude>
                                        <exclude>grpc/health/**</exclude>
                                        <exclude>META-INF/services/reactor.*</exclude>
                                    </excludes>
                                </filter>
                            </filters>
                            <transformers>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                                <!-- The only bundled library that is not under Apache-2.0. Its jar has no licence file. -->
                                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                                    <resource>META-INF/LICENSE-protobuf.txt</resource>
                                    <file>${grape.root}/node/cli/src/dist/licenses/protobuf.txt</file>
                                </transformer>
                            </transformers>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- Lists Spark's own jars, from which the tests assemble a SPARK_HOME. -->
                        <id>spark-jars</id>
                        <phase>process-test-classes</phase>
                        <goals><goal>build-classpath</goal></goals>
                        <configuration>
                            <includeScope>compile</includeScope>
                            <excludeGroupIds>io.grape,io.grpc,io.perfmark,io.qdrant</excludeGroupIds>
                            <outputFile>${project.build.directory}/spark-jars.txt</outputFile>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <argLine>@{jacoco.agent} -Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 ${grape.jvm.flags} --add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/sun.util.calendar=ALL-UNNAMED</argLine>
                    <!-- The nodes share the tests' class path, and log with Logback. -->
                    <classpathDependencyExcludes>org.apache.logging.log4j:log4j-slf4j2-impl</classpathDependencyExcludes>
                    <redirectTestOutputToFile>true</redirectTestOutputToFile>
                    <environmentVariables><SPARK_LOCAL_IP>127.0.0.1</SPARK_LOCAL_IP></environmentVariables>
                    <systemPropertyVariables>
                        <grape.spark.connector>${project.build.directory}/${project.build.finalName}.jar</grape.spark.connector>
                    </systemPropertyVariables>
                </configuration>
            </plugin>
            <plugin>
                <!-- The summary in .ci/summary checks the modules of the default build. -->
                <groupId>org.jacoco</groupId>
                <artifactId>jacoco-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>check</id>
                        <phase>test</phase>
                        <goals><goal>report</goal><goal>check</goal></goals>
                        <configuration>
                            <dataFile>${project.build.directory}/jacoco-quick.exec</dataFile>
                            <rules>
                                <rule><limits><limit><counter>LINE</counter><minimum>0.85</minimum></limit></limits></rule>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
