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
    <artifactId>grape-engine</artifactId>
    <name>Grape engine</name>
    <description>Filters, text analysis, payload indexes, ranking and point updates</description>
    <properties>
        <grape.module.name>io.grape.engine</grape.module.name>
    </properties>
    <dependencies>
        <dependency><groupId>io.grape</groupId><artifactId>grape-platform</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-codecs</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-model</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-shards</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-vectors</artifactId></dependency>
        <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
        <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-core</artifactId></dependency>
        <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId></dependency>
        <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-icu</artifactId></dependency>
        <dependency><groupId>com.ibm.icu</groupId><artifactId>icu4j</artifactId></dependency>
        <dependency><groupId>org.apache.opennlp</groupId><artifactId>opennlp-tools</artifactId></dependency>
        <dependency><groupId>org.locationtech.jts</groupId><artifactId>jts-core</artifactId></dependency>
        <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
    </dependencies>
</project>
