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
    <artifactId>grape-platform</artifactId>
    <name>Grape platform</name>
    <description>Files, native memory, checksums, rate limiting and CPU affinity</description>
    <properties>
        <grape.module.name>io.grape.platform</grape.module.name>
        <!-- MappedWriteTest needs C2. -->
        <grape.test.jit/>
    </properties>
    <dependencies>
        <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    </dependencies>
    <build>
        <plugins>
            <plugin>
                <!-- Shares test fixtures with the modules that depend on this one. -->
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <goals><goal>test-jar</goal></goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
