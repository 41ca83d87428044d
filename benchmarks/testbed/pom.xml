<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.grape</groupId>
        <artifactId>grape</artifactId>
        <version>0.5.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>
    <artifactId>grape-testbed</artifactId>
    <name>Grape testbed</name>
    <properties>
        <grape.module.name>io.grape.testbed</grape.module.name>
        <!-- A development tool: not published. -->
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <!-- The coverage gate applies only to shipped modules. -->
        <jacoco.skip>true</jacoco.skip>
    </properties>
    <dependencies>
        <dependency><groupId>io.grape</groupId><artifactId>grape-cli</artifactId></dependency>
        <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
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
