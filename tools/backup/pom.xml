<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.grape</groupId>
        <artifactId>grape-tools</artifactId>
        <version>0.5.0</version>
    </parent>
    <artifactId>grape-backup</artifactId>
    <name>Grape backup</name>
    <description>Online backup and restore, to a directory or S3</description>
    <properties>
        <grape.module.name>io.grape.backup</grape.module.name>
    </properties>
    <dependencies>
        <dependency><groupId>io.grape</groupId><artifactId>grape-client</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-platform</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-engine</artifactId></dependency>
        <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
        <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
        <!-- The SDK loads it by name, for a web identity or an assumed role. -->
        <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><scope>runtime</scope></dependency>
        <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    </dependencies>
</project>
