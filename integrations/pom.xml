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
    <artifactId>grape-integrations</artifactId>
    <name>Grape integrations</name>
    <description>The Spark connector, examples and tests with third-party clients</description>
    <packaging>pom</packaging>
    <modules>
        <module>examples</module>
        <module>spark</module>
        <module>tests</module>
    </modules>
    <properties>
        <langchain4j.version>1.18.1</langchain4j.version>
        <langchain4j-beta.version>1.18.1-beta28</langchain4j-beta.version>
        <spring-ai.version>2.0.0</spring-ai.version>
        <grape.test.jit/>
        <!-- The tests of a module share their clusters. -->
        <forkCount>1</forkCount>
    </properties>
</project>
