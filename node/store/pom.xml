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
    <artifactId>grape-store</artifactId>
    <name>Grape store</name>
    <description>The replicated state machine: collections and writes</description>
    <properties>
        <grape.module.name>io.grape.store</grape.module.name>
    </properties>
    <dependencies>
        <dependency><groupId>io.grape</groupId><artifactId>grape-platform</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-codecs</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-common</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-model</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-raft</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-shards</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-vectors</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-engine</artifactId></dependency>
        <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
        <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId></dependency>
        <dependency><groupId>com.lmax</groupId><artifactId>disruptor</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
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
    <profiles>
        <profile>
            <!-- Test jars are not built under -Dmaven.test.skip=true, so they must not be resolved either. -->
            <id>test-fixtures</id>
            <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
            <dependencies>
                <dependency><groupId>io.grape</groupId><artifactId>grape-raft</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
