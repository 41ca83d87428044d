<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
    <!-- SOFAJRaft, for comparison in "bench replication". Kept out of the main build to isolate its dependencies. -->
    <modelVersion>4.0.0</modelVersion>
    <groupId>io.grape</groupId>
    <artifactId>grape-peer-jraft</artifactId>
    <version>0.2.0</version>
    <dependencies>
        <dependency>
            <groupId>com.alipay.sofa</groupId>
            <artifactId>jraft-core</artifactId>
            <version>1.4.1</version>
        </dependency>
    </dependencies>
</project>
