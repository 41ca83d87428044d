<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
    <id>distribution</id>
    <formats><format>tar.gz</format></formats>
    <fileSets>
        <fileSet>
            <directory>${grape.root}/bin</directory>
            <outputDirectory>bin</outputDirectory>
            <includes><include>grape</include></includes>
            <fileMode>0755</fileMode>
        </fileSet>
        <fileSet>
            <directory>${grape.root}</directory>
            <outputDirectory/>
            <includes>
                <include>LICENSE</include>
                <include>bin/find-jdk</include>
                <include>bin/jvm-flags</include>
                <include>data/README.md</include>
                <include>data/glove-20k.gvec</include>
            </includes>
            <fileMode>0644</fileMode>
        </fileSet>
        <fileSet>
            <directory>src/dist</directory>
            <outputDirectory/>
            <fileMode>0644</fileMode>
        </fileSet>
    </fileSets>
    <dependencySets>
        <dependencySet>
            <outputDirectory>lib</outputDirectory>
            <scope>runtime</scope>
            <excludes>
                <!-- Annotations for static analysis. -->
                <exclude>com.google.android:annotations</exclude>
                <exclude>com.google.code.findbugs:jsr305</exclude>
                <exclude>com.google.errorprone:error_prone_annotations</exclude>
                <exclude>com.google.j2objc:j2objc-annotations</exclude>
                <exclude>org.codehaus.mojo:animal-sniffer-annotations</exclude>
                <!-- Empty jars. -->
                <exclude>com.google.guava:listenablefuture</exclude>
                <exclude>io.grpc:grpc-context</exclude>
            </excludes>
            <fileMode>0644</fileMode>
        </dependencySet>
    </dependencySets>
</assembly>
