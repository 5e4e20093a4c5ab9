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
  <artifactId>raftkv-agent</artifactId>
  <name>RaftKV agent</name>

  <properties>
    <picocli.directory>${project.build.directory}/picocli-${picocli.version}</picocli.directory>
    <protoc.classifier>linux-x86_64</protoc.classifier>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>raftkv-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <dependency>
      <groupId>com.lmax</groupId>
      <artifactId>disruptor</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
    </dependency>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <classifier>${rocksdb.classifier}</classifier>
    </dependency>
    <dependency>
      <groupId>software.amazon.cryptools</groupId>
      <artifactId>AmazonCorrettoCryptoProvider</artifactId>
      <version>${accp.version}</version>
      <classifier>linux-x86_64</classifier>
    </dependency>
    <dependency>
      <groupId>com.github.ben-manes.caffeine</groupId>
      <artifactId>caffeine</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty</groupId>
      <artifactId>jetty-server</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty</groupId>
      <artifactId>jetty-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty.http2</groupId>
      <artifactId>jetty-http2-server</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty</groupId>
      <artifactId>jetty-alpn-java-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-formats</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-instrumentation-jvm</artifactId>
    </dependency>
    <dependency>
      <groupId>com.auth0</groupId>
      <artifactId>java-jwt</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>raftkv-core</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.networknt</groupId>
      <artifactId>json-schema-validator</artifactId>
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
    <plugins>
      <plugin>
        <groupId>org.xolstice.maven.plugins</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>0.6.1</version>
        <executions>
          <execution>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <protocArtifact>com.google.protobuf:protoc:${protobuf.version}:exe:${protoc.classifier}</protocArtifact>
              <attachProtoSources>false</attachProtoSources>
              <checkStaleness>true</checkStaleness>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Packages the test utilities shared with raftkvctl, such as test clusters and the history checker. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>shared-tests</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- Maven resolves this jar for raftkvctl even when no tests are compiled. -->
              <skip>false</skip>
              <includes>
                <include>io/raftkv/auth/Tokens*</include>
                <include>io/raftkv/http/RawClient*</include>
                <include>io/raftkv/linearizability/**</include>
                <include>io/raftkv/it/clients/**</include>
                <include>io/raftkv/it/cluster/**</include>
                <include>io/raftkv/it/faults/NodeNetwork*</include>
                <include>io/raftkv/it/faults/Shell*</include>
                <include>io/raftkv/node/bootstrap/ModeledStart*</include>
                <include>io/raftkv/released/**</include>
              </includes>
            </configuration>
          </execution>
        </executions>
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
              <excludeGroupIds>info.picocli,software.amazon.cryptools</excludeGroupIds>
              <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>picocli-sources</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>info.picocli</groupId>
                  <artifactId>picocli</artifactId>
                  <version>${picocli.version}</version>
                  <classifier>sources</classifier>
                  <includes>picocli/*.java</includes>
                  <outputDirectory>${picocli.directory}/sources</outputDirectory>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>build-info</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <!-- Outside a git checkout, or without git, the revision is unknown. -->
                <exec executable="sh" dir="${basedir}" outputproperty="build.revision">
                  <arg value="-c"/>
                  <arg value="git --git-dir=../.git rev-parse --short=12 HEAD 2>/dev/null || echo unknown"/>
                </exec>
                <mkdir dir="${project.build.outputDirectory}/io/raftkv/main"/>
                <echo file="${project.build.outputDirectory}/io/raftkv/main/build.properties"
                      message="version=${project.version}${line.separator}revision=${build.revision}${line.separator}"/>
              </target>
            </configuration>
          </execution>
          <!-- Recompiles picocli, which is published as Java 5 bytecode that a CDS archive cannot store verified
               and linked. raftkvctl also uses this jar. -->
          <execution>
            <id>picocli</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <mkdir dir="${picocli.directory}/classes"/>
                <javac srcdir="${picocli.directory}/sources" destdir="${picocli.directory}/classes" excludes="**/package-info.java"
                       release="${maven.compiler.release}" encoding="UTF-8" debug="true" nowarn="true" includeantruntime="false">
                  <compilerarg line="-XDstringConcat=inline -XDsuppressNotes -proc:none"/>
                </javac>
                <jar destfile="${picocli.directory}/picocli-${picocli.version}.jar" basedir="${picocli.directory}/classes"
                     modificationtime="01/01/2026 12:00 AM"> <!-- Jars store local time, regardless of zone. -->
                  <manifest>
                    <attribute name="Implementation-Title" value="picocli"/>
                    <attribute name="Implementation-Vendor" value="Remko Popma"/>
                    <attribute name="Implementation-Version" value="${picocli.version}"/>
                    <attribute name="Created-By" value="RaftKV, from the unchanged sources, for Java ${maven.compiler.release}"/>
                  </manifest>
                </jar>
                <copy file="${picocli.directory}/picocli-${picocli.version}.jar" todir="${project.build.directory}/dist/lib"
                      overwrite="true" preservelastmodified="true"/>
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
                <!-- Unpacks the native library at build time, so that kill -9 leaves no files in /tmp and the
                     agent works when /tmp is mounted noexec. -->
                <unzip src="${project.build.directory}/dist/lib/rocksdbjni-${rocksdb.version}-${rocksdb.classifier}.jar"
                       dest="${project.build.directory}/dist/native">
                  <patternset>
                    <include name="librocksdbjni-${rocksdb.classifier}.so"/>
                  </patternset>
                </unzip>
                <property name="accp" location="${software.amazon.cryptools:AmazonCorrettoCryptoProvider:jar:linux-x86_64}"/>
                <unzip src="${accp}" dest="${project.build.directory}/dist/native">
                  <patternset includes="**/*.so"/>
                  <flattenmapper/>
                </unzip>
                <!-- Omits the signature too, because a class cache cannot contain the classes of a signed jar. -->
                <zip destfile="${project.build.directory}/dist/lib/corretto-crypto-provider-${accp.version}.jar"
                     modificationtime="01/01/2026 12:00 AM">
                  <zipfileset src="${accp}" excludes="META-INF/**,**/*.so"/>
                </zip>
                <copy file="${basedir}/core/src/main/dist/lib/launcher.sh"
                      todir="${project.build.directory}/dist/lib"/>
                <copy todir="${project.build.directory}/dist/bin">
                  <fileset dir="${basedir}/src/main/dist/bin"/>
                </copy>
                <!-- The runbook uses these command names. -->
                <symlink link="${project.build.directory}/dist/bin/raftkv" resource="raftkv-agent" overwrite="true"/>
                <symlink link="${project.build.directory}/dist/bin/kvstore" resource="raftkv-agent" overwrite="true"/>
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
                <exec executable="bash" failonerror="false">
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

  <profiles>
    <profile>
      <id>arm64-host</id>
      <activation>
        <os>
          <arch>aarch64</arch>
        </os>
      </activation>
      <properties>
        <protoc.classifier>linux-aarch_64</protoc.classifier>
      </properties>
    </profile>
  </profiles>
</project>
