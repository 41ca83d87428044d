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
    <artifactId>grape-ingest</artifactId>
    <name>Grape import and export</name>
    <description>Resumable import from files and other databases, and export of collections</description>
    <properties>
        <grape.module.name>io.grape.ingest</grape.module.name>
    </properties>
    <dependencies>
        <dependency><groupId>io.grape</groupId><artifactId>grape-client</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-platform</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-mapping</artifactId></dependency>
        <!-- Nodes cannot search a pinned state, so an export evaluates its filter itself. -->
        <dependency><groupId>io.grape</groupId><artifactId>grape-engine</artifactId></dependency>
        <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
        <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
        <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId></dependency>
        <dependency><groupId>io.jhdf</groupId><artifactId>jhdf</artifactId></dependency>
        <dependency><groupId>dev.hardwood</groupId><artifactId>hardwood-core</artifactId></dependency>
        <dependency><groupId>org.apache.parquet</groupId><artifactId>parquet-format-structures</artifactId></dependency>
        <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
        <!-- The sources of grape migrate. -->
        <dependency><groupId>io.qdrant</groupId><artifactId>client</artifactId></dependency>
        <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
        <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>runtime</scope></dependency>
        <!-- Parquet codecs that Hardwood loads from the class path. LZ4 comes with jHDF. -->
        <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>brotli4j</artifactId><scope>runtime</scope></dependency>
        <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><scope>runtime</scope></dependency>
    </dependencies>
    <build>
        <plugins>
            <plugin>
                <!-- Shares test fixtures with the modules that depend on this one. -->
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <goals><goal>test-jar</goal></goals>
                    </execution>
                </executions>
            </plugin>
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
