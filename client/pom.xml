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
    <artifactId>grape-client</artifactId>
    <name>Grape client</name>
    <description>The Java client: routing, retries and merging of results</description>
    <properties>
        <grape.module.name>io.grape.client</grape.module.name>
        <maven.compiler.release>${grape.client.release}</maven.compiler.release>
    </properties>
    <dependencies>
        <!-- Needed only at compile time, for @HotPath. -->
        <dependency><groupId>io.grape</groupId><artifactId>grape-platform</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-codecs</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-common</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-model</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-transport</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-shards</artifactId></dependency>
        <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-client</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    </dependencies>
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
