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
    <artifactId>grape-integration-tests</artifactId>
    <name>Grape integration tests</name>
    <properties>
        <grape.module.name>io.grape.integrations</grape.module.name>
        <!-- Not published. -->
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <jacoco.skip>true</jacoco.skip>
    </properties>
    <dependencies>
        <dependency><groupId>io.grape</groupId><artifactId>grape-cli</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-examples</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.qdrant</groupId><artifactId>client</artifactId><scope>test</scope></dependency>
        <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j-core</artifactId><version>${langchain4j.version}</version><scope>test</scope></dependency>
        <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j-core</artifactId><version>${langchain4j.version}</version><classifier>tests</classifier><scope>test</scope></dependency>
        <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j-qdrant</artifactId><version>${langchain4j-beta.version}</version><scope>test</scope></dependency>
        <dependency><groupId>org.springframework.ai</groupId><artifactId>spring-ai-qdrant-store</artifactId><version>${spring-ai.version}</version><scope>test</scope></dependency>
        <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    </dependencies>
</project>
