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
    <artifactId>grape-vectors</artifactId>
    <name>Grape vectors</name>
    <description>Off-heap vector storage, SIMD kernels and the graph index</description>
    <properties>
        <grape.module.name>io.grape.vectors</grape.module.name>
        <!-- The SIMD kernels need C2. -->
        <grape.test.jit/>
    </properties>
    <dependencies>
        <dependency><groupId>io.grape</groupId><artifactId>grape-platform</artifactId></dependency>
        <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
        <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId></dependency>
        <dependency><groupId>net.openhft</groupId><artifactId>chronicle-map</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
        <!-- Runs the kernel tests in child JVMs with other SIMD widths. -->
        <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    </dependencies>
    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-javadoc-plugin</artifactId>
                    <configuration>
                        <additionalOptions>--add-modules=jdk.incubator.vector</additionalOptions>
                    </configuration>
                </plugin>
            </plugins>
        </pluginManagement>
        <plugins>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>id-map-classes</id>
                        <phase>process-classes</phase>
                        <goals><goal>exec</goal></goals>
                        <configuration>
                            <executable>${java.home}/bin/java</executable>
                            <commandlineArgs>-XX:TieredStopAtLevel=1 ${grape.jvm.flags} -cp %classpath io.grape.vectors.id.IdMapClasses "${project.build.outputDirectory}"</commandlineArgs>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
    <profiles>
        <profile>
            <!-- Test jars are not built under -Dmaven.test.skip=true, so they must not be resolved either. -->
            <id>test-fixtures</id>
            <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
            <dependencies>
                <dependency><groupId>io.grape</groupId><artifactId>grape-platform</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
