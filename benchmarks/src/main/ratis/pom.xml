<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
    <!-- Apache Ratis, for comparison in "bench replication". Kept out of the main build to isolate its dependencies. -->
    <modelVersion>4.0.0</modelVersion>
    <groupId>io.grape</groupId>
    <artifactId>grape-peer-ratis</artifactId>
    <version>0.2.0</version>
    <properties>
        <ratis.version>3.3.0</ratis.version>
    </properties>
    <dependencies>
        <dependency>
            <groupId>org.apache.ratis</groupId>
            <artifactId>ratis-server</artifactId>
            <version>${ratis.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.ratis</groupId>
            <artifactId>ratis-grpc</artifactId>
            <version>${ratis.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.ratis</groupId>
            <artifactId>ratis-metrics-default</artifactId>
            <version>${ratis.version}</version>
        </dependency>
    </dependencies>
</project>
