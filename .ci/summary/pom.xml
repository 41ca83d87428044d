<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.grape</groupId>
        <artifactId>grape</artifactId>
        <version>0.5.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>
    <artifactId>grape-summary</artifactId>
    <packaging>pom</packaging>
    <name>Grape test summary</name>
    <description>Merges the test results and the coverage of all modules at the end of a build</description>
    <properties>
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>
    <dependencies>
        <!-- The shipped modules, whose coverage is reported. -->
        <dependency><groupId>io.grape</groupId><artifactId>grape-platform</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-codecs</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-common</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-model</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-transport</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-raft</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-shards</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-vectors</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-client</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-mapping</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-ingest</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-backup</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-engine</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-store</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-durability</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-reads</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-cluster</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-server</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-runtime</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-gateway</artifactId></dependency>
        <dependency><groupId>io.grape</groupId><artifactId>grape-cli</artifactId></dependency>
        <!-- Its tests count towards that coverage. -->
        <dependency><groupId>io.grape</groupId><artifactId>grape-simulation</artifactId><scope>test</scope></dependency>
        <!-- The last module with tests. -->
        <dependency><groupId>io.grape</groupId><artifactId>grape-benchmarks</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    </dependencies>
    <build>
        <plugins>
            <plugin>
                <groupId>org.jacoco</groupId>
                <artifactId>jacoco-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>aggregate</id>
                        <phase>post-integration-test</phase>
                        <goals><goal>report-aggregate</goal></goals>
                        <configuration>
                            <formats>CSV,HTML</formats>
                            <outputDirectory>${grape.root}/target/coverage</outputDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <phase>verify</phase>
                        <goals><goal>exec</goal></goals>
                        <configuration>
                            <skip>${skipTests}</skip>
                            <executable>${java.home}/bin/java</executable>
                            <arguments>
                                <argument>-XX:TieredStopAtLevel=1</argument>
                                <argument>TestSummary.java</argument>
                                <argument>${grape.root}</argument>
                                <argument>${grape.test.level}</argument>
                                <argument>${jacoco.skip}</argument>
                            </arguments>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
