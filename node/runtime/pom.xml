<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.grape</groupId>
        <artifactId>grape-node</artifactId>
        <version>0.5.0</version>
    </parent>
    <artifactId>grape-runtime</artifactId>
    <name>Grape runtime</name>
    <description>Configuration, wiring and lifecycle of a node, and the embedded API</description>
    <properties>
        <grape.module.name>io.grape.node</grape.module.name>
    </properties>
    <dependencies>
        <dependency><groupId>io.grape</groupId><artifactId>grape-server</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-client</artifactId></dependency>
        <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
        <dependency><groupId>com.lmax</groupId><artifactId>disruptor</artifactId></dependency>
        <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
    </dependencies>
    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-enforcer-plugin</artifactId>
                <executions>
                    <execution>
                        <id>embeddable</id>
                        <goals><goal>enforce</goal></goals>
                        <configuration>
                            <rules>
                                <bannedDependencies>
                                    <message>Applications embed grape-runtime. Command-line libraries, file readers and logging backends belong in grape-cli and grape-ingest.</message>
                                    <excludes>
                                        <exclude>io.grape:grape-cli</exclude>
                                        <exclude>info.picocli</exclude>
                                        <exclude>de.siegmar:fastcsv</exclude>
                                        <exclude>dev.hardwood</exclude>
                                        <exclude>io.jhdf</exclude>
                                        <exclude>org.xerial.snappy</exclude>
                                        <exclude>ch.qos.logback</exclude>
                                        <exclude>org.apache.logging.log4j</exclude>
                                        <exclude>org.slf4j</exclude>
                                    </excludes>
                                    <includes>
                                        <include>org.slf4j:slf4j-api</include>
                                        <include>*:*:*:*:test</include>
                                    </includes>
                                </bannedDependencies>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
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
    <profiles>
        <profile>
            <!-- Test jars are not built under -Dmaven.test.skip=true, so they must not be resolved either. -->
            <id>test-fixtures</id>
            <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
            <dependencies>
                <dependency><groupId>io.grape</groupId><artifactId>grape-store</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
                <dependency><groupId>io.grape</groupId><artifactId>grape-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
