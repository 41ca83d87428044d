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
    <artifactId>grape-gateway</artifactId>
    <name>Grape gateway</name>
    <description>REST and gRPC APIs and the web console, on top of the native client</description>
    <properties>
        <grape.module.name>io.grape.gateway</grape.module.name>
    </properties>
    <dependencies>
        <dependency><groupId>io.grape</groupId><artifactId>grape-client</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-backup</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-platform</artifactId></dependency>
        <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-server</artifactId></dependency>
        <dependency><groupId>org.eclipse.jetty.websocket</groupId><artifactId>jetty-websocket-core-server</artifactId></dependency>
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
        <dependency>
            <groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId>
            <exclusions>
                <!-- Used only by StatusProto. -->
                <exclusion><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId></exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.grpc</groupId><artifactId>grpc-services</artifactId>
            <exclusions>
                <!-- Used only by channelz and binary logs. -->
                <exclusion><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></exclusion>
            </exclusions>
        </dependency>
        <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
        <!-- For the generated classes of Qdrant's API. -->
        <dependency><groupId>io.qdrant</groupId><artifactId>client</artifactId></dependency>
        <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
        <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><scope>runtime</scope></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-runtime</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
    </dependencies>
</project>
