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
    <artifactId>grape-benchmarks</artifactId>
    <name>Grape benchmarks</name>
    <properties>
        <grape.module.name>io.grape.benchmarks</grape.module.name>
        <!-- A development tool: not published. -->
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <!-- The SIMD kernels need C2. -->
        <grape.test.jit/>
        <!-- The coverage gate applies only to shipped modules. -->
        <jacoco.skip>true</jacoco.skip>
    </properties>
    <dependencies>
        <dependency><groupId>io.grape</groupId><artifactId>grape-cli</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-testbed</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-client</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-vectors</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-raft</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-shards</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-transport</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-codecs</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-archive</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-client</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-cluster</artifactId></dependency>
        <dependency><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId></dependency>
        <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-core</artifactId></dependency>
        <dependency><groupId>io.github.jbellis</groupId><artifactId>jvector</artifactId></dependency>
        <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
        <dependency><groupId>com.pgvector</groupId><artifactId>pgvector</artifactId></dependency>
        <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId></dependency>
        <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
        <dependency><groupId>org.knowm.xchart</groupId><artifactId>xchart</artifactId></dependency>
        <dependency><groupId>de.erichseifert.vectorgraphics2d</groupId><artifactId>VectorGraphics2D</artifactId></dependency>
        <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
        <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>
        <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
        <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
        <!-- The source checks read the classes and commands of every module, so this one is built last. -->
        <dependency><groupId>io.grape</groupId><artifactId>grape-chaos</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    </dependencies>
    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <configuration>
                    <annotationProcessorPaths combine.children="append">
                        <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
                    </annotationProcessorPaths>
                </configuration>
            </plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId></plugin>
        </plugins>
    </build>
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
