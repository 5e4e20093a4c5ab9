<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
  </parent>
  <artifactId>raftkv-ctl</artifactId>
  <name>raftkvctl</name>

  <properties>
    <s3.libraries>software.amazon.awssdk,org.reactivestreams</s3.libraries>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>raftkv-core</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jansi</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.java-diff-utils</groupId>
      <artifactId>java-diff-utils</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.httpcomponents.core5</groupId>
      <artifactId>httpcore5</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.re2j</groupId>
      <artifactId>re2j</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-csv</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>com.hierynomus</groupId>
      <artifactId>sshj</artifactId>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Discards log output from the agent's file format classes, which would clutter the operator's stderr. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- S3 backups. The sts, sso and ssooidc modules authenticate the AWS profiles that require them. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>url-connection-client</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sts</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sso</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>ssooidc</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- The model of the diagnosis starts its nodes through the agent's start rules. -->
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>raftkv-agent</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Shared test fixtures, which start agents as separate processes and need no server libraries. -->
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>raftkv-agent</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>raftkv-core</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- A third-party client for the tests of the etcd API. -->
    <dependency>
      <groupId>com.ibm.etcd</groupId>
      <artifactId>etcd-java</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes>
          <include>**/version.properties</include>
        </includes>
      </resource>
      <!-- Filtering would expand the shell scripts' variables. -->
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>**/version.properties</exclude>
        </excludes>
      </resource>
      <resource>
        <directory>../completions</directory>
        <targetPath>io/raftkv/ctl/scripts</targetPath>
      </resource>
      <resource>
        <directory>../runbooks</directory>
        <targetPath>io/raftkv/ctl/feature/runbook/pages</targetPath>
      </resource>
      <resource>
        <directory>../packaging/monitoring</directory>
        <targetPath>io/raftkv/ctl/feature/monitor/files</targetPath>
        <includes>
          <include>*.yml</include>
          <include>grafana/**</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Starts the slow upgrade tests first. In file system order, they might run alone at the end. -->
          <runOrder>reversealphabetical</runOrder>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>dist-libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>${s3.libraries},info.picocli</excludeGroupIds>
              <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
            </configuration>
          </execution>
          <!-- S3ClassLoader loads these libraries only for S3 repositories. -->
          <execution>
            <id>dist-libraries-s3</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeGroupIds>${s3.libraries}</includeGroupIds>
              <outputDirectory>${project.build.directory}/dist/lib/s3</outputDirectory>
            </configuration>
          </execution>
          <!-- The tests run S3Proxy as a separate process to keep its dependencies off the class path. -->
          <execution>
            <id>s3proxy</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <artifactItems>
                <artifactItem>
                  <groupId>org.gaul</groupId>
                  <artifactId>s3proxy</artifactId>
                  <version>${s3proxy.version}</version>
                  <classifier>jar-with-dependencies</classifier>
                  <destFileName>s3proxy.jar</destFileName>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/s3proxy</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- Generates a class from the command annotations to speed up startup; see CommandModelLoader. -->
          <execution>
            <id>prepared-tables</id>
            <phase>process-classes</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="tables" value="${project.build.directory}/prepared-tables"/>
                <java classname="io.raftkv.ctl.CommandModelGenerator" classpathref="maven.runtime.classpath" fork="true" failonerror="true">
                  <jvmarg value="-XX:TieredStopAtLevel=1"/>
                  <arg value="${tables}"/>
                </java>
                <javac srcdir="${tables}" destdir="${project.build.outputDirectory}" release="${maven.compiler.release}"
                       encoding="UTF-8" includeantruntime="false"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="${project.build.directory}/${project.build.finalName}.jar"
                      todir="${project.build.directory}/dist/lib"/>
                <!-- Uses the Picocli JAR that the agent's build compiled. -->
                <copy file="${basedir}/../agent/target/dist/lib/picocli-${picocli.version}.jar"
                      todir="${project.build.directory}/dist/lib" overwrite="true"/>
                <copy file="${basedir}/../agent/core/src/main/dist/lib/launcher.sh"
                      todir="${project.build.directory}/dist/lib"/>
                <copy todir="${project.build.directory}/dist/bin">
                  <fileset dir="${basedir}/src/main/dist/bin"/>
                </copy>
                <chmod perm="755" type="file">
                  <fileset dir="${project.build.directory}/dist/bin"/>
                </chmod>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>class-archive</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${raftkv.classArchive.skip}</skip>
              <target>
                <exec executable="sh" failonerror="false">
                  <env key="JAVA_HOME" value="${java.home}"/>
                  <arg value="${basedir}/src/main/packaging/class-archive"/>
                  <arg value="${project.build.directory}/dist"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
