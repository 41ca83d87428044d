<?xml version="1.0" encoding="UTF-8"?>
<!-- Later releases of OpenNLP give other tokens, and the rest of this one has known vulnerabilities. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
    <id>stemmers</id>
    <formats><format>jar</format></formats>
    <includeBaseDirectory>false</includeBaseDirectory>
    <dependencySets>
        <dependencySet>
            <useProjectArtifact>false</useProjectArtifact>
            <includes><include>org.apache.opennlp:opennlp-tools</include></includes>
            <unpack>true</unpack>
            <unpackOptions>
                <includes>
                    <include>opennlp/tools/stemmer/Stemmer.class</include>
                    <include>opennlp/tools/stemmer/snowball/*</include>
                    <include>META-INF/LICENSE</include>
                    <include>META-INF/NOTICE</include>
                </includes>
            </unpackOptions>
        </dependencySet>
    </dependencySets>
</assembly>
