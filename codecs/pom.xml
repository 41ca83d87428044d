<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.grape</groupId>
        <artifactId>grape</artifactId>
        <version>0.5.0</version>
    </parent>
    <artifactId>grape-codecs</artifactId>
    <name>Grape codecs</name>
    <description>The SBE schema, its flyweights and the operation descriptors</description>
    <properties>
        <grape.module.name>io.grape.codecs</grape.module.name>
        <maven.compiler.release>${grape.client.release}</maven.compiler.release>
    </properties>
    <dependencies>
        <!-- Needed only at compile time, for @HotPath. -->
        <dependency><groupId>io.grape</groupId><artifactId>grape-platform</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
    </dependencies>
    <build>
        <resources>
            <!-- The jar includes the schema, which defines the wire protocol. -->
            <resource><directory>src/main/sbe</directory><targetPath>io/grape/codecs</targetPath></resource>
        </resources>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- The schema and conformance frames without classes, for clients in other languages. -->
                        <id>schema</id>
                        <phase>package</phase>
                        <goals><goal>jar</goal></goals>
                        <configuration>
                            <classifier>schema</classifier>
                            <classesDirectory>${project.basedir}/src/main/sbe</classesDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>sbe</id>
                        <phase>generate-sources</phase>
                        <goals><goal>exec</goal></goals>
                        <configuration>
                            <executable>java</executable>
                            <includePluginDependencies>true</includePluginDependencies>
                            <includeProjectDependencies>false</includeProjectDependencies>
                            <arguments>
                                <argument>-XX:TieredStopAtLevel=1</argument>
                                <argument>--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED</argument>
                                <argument>-Dsbe.output.dir=${project.build.directory}/generated-sources/sbe</argument>
                                <argument>-Dsbe.target.language=Java</argument>
                                <argument>-Dsbe.validation.stop.on.error=true</argument>
                                <argument>-Dsbe.validation.warnings.fatal=true</argument>
                                <argument>-Dsbe.java.generate.interfaces=true</argument>
                                <argument>-Dsbe.generate.ir=false</argument>
                                <!-- An enum value from a newer schema decodes to SBE_UNKNOWN instead of throwing. -->
                                <argument>-Dsbe.decode.unknown.enum.values=true</argument>
                                <argument>-cp</argument>
                                <classpath/>
                                <argument>uk.co.real_logic.sbe.SbeTool</argument>
                                <argument>${project.basedir}/src/main/sbe/grape-codecs.xml</argument>
                            </arguments>
                        </configuration>
                    </execution>
                </executions>
                <dependencies>
                    <dependency><groupId>uk.co.real-logic</groupId><artifactId>sbe-tool</artifactId><version>${sbe.version}</version></dependency>
                </dependencies>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>sbe-sources</id>
                        <phase>generate-sources</phase>
                        <goals><goal>add-source</goal></goals>
                        <configuration>
                            <sources><source>${project.build.directory}/generated-sources/sbe</source></sources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
