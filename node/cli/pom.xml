<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.grape</groupId>
        <artifactId>grape-node</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>
    <artifactId>grape-cli</artifactId>
    <name>Grape cli</name>
    <description>The command line, file import and the demo</description>
    <dependencies>
        <dependency><groupId>io.grape</groupId><artifactId>grape-runtime</artifactId></dependency>
        <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
        <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
        <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
        <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId></dependency>
        <dependency><groupId>io.jhdf</groupId><artifactId>jhdf</artifactId></dependency>
        <dependency><groupId>dev.hardwood</groupId><artifactId>hardwood-core</artifactId></dependency>
        <!-- What most writers of Parquet compress with; Hardwood finds it on the class path. -->
        <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><scope>runtime</scope></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    </dependencies>
    <build>
        <resources>
            <resource>
                <directory>src/main/resources</directory>
                <filtering>true</filtering>
                <includes><include>**/version.properties</include></includes>
            </resource>
            <resource>
                <directory>src/main/resources</directory>
                <excludes><exclude>**/version.properties</exclude></excludes>
            </resource>
        </resources>
        <plugins>
            <plugin>
                <!-- ./grape runs target/grape-cli.jar with target/lib beside it. -->
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>launcher-libraries</id>
                        <phase>package</phase>
                        <goals><goal>copy-dependencies</goal></goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <outputDirectory>${project.build.directory}/lib</outputDirectory>
                            <overWriteSnapshots>true</overWriteSnapshots>
                        </configuration>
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
                <dependency><groupId>io.grape</groupId><artifactId>grape-store</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
                <dependency><groupId>io.grape</groupId><artifactId>grape-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
                <dependency><groupId>io.grape</groupId><artifactId>grape-runtime</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
