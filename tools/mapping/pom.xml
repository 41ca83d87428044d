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
    <artifactId>grape-mapping</artifactId>
    <name>Grape column mapping</name>
    <description>Maps the columns of a table to points</description>
    <properties>
        <grape.module.name>io.grape.mapping</grape.module.name>
        <!-- The Spark connector contains this module. -->
        <maven.compiler.release>17</maven.compiler.release>
    </properties>
    <dependencies>
        <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    </dependencies>
</project>
