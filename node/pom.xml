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
    <artifactId>grape-node</artifactId>
    <packaging>pom</packaging>
    <name>Grape node</name>
    <description>The parts of a Grape server</description>
    <modules>
        <module>engine</module>
        <module>store</module>
        <module>durability</module>
        <module>reads</module>
        <module>cluster</module>
        <module>server</module>
        <module>runtime</module>
        <module>gateway</module>
        <module>cli</module>
    </modules>
    <profiles>
        <profile>
            <!-- Test jars are not built under -Dmaven.test.skip=true, so they must not be resolved either. -->
            <id>test-fixtures</id>
            <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
            <dependencies>
                <dependency><groupId>io.grape</groupId><artifactId>grape-platform</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
            </dependencies>
        </profile>
        <profile>
            <id>slow</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <executions>
                            <execution>
                                <!-- Repeats the tests tagged "dedicated" with two pipelines on their own threads, C2 and SIMD. -->
                                <id>dedicated</id>
                                <phase>integration-test</phase>
                                <goals><goal>test</goal></goals>
                                <configuration>
                                    <argLine>${grape.test.flags} -XX:ActiveProcessorCount=8 -Dgrape.threading=dedicated</argLine>
                                    <groups>dedicated</groups>
                                    <reportNameSuffix>dedicated</reportNameSuffix>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
