<?xml version="1.0" encoding="UTF-8"?>
<!-- The libraries of the Java example in etcd-clients.md, which packaging/prerequisites downloads. This is not a module of the build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.raftkv</groupId>
  <artifactId>report</artifactId>
  <version>1</version>

  <dependencies>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>0.8.6</version>
    </dependency>
  </dependencies>
</project>
