package io.raftkv.ctl.programs;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Compiles and starts the Spring Boot application in {@code src/test/resources/programs/spring}. */
final class SpringApplication {
    static final Guide GUIDE = Guide.forProgram("spring");

    private static final Path SOURCE =
            Path.of("src/test/resources/programs/spring/Billing.java").toAbsolutePath();
    private static final String JDK = System.getProperty("java.home");

    private SpringApplication() {}

    static RunningProgram start(ProgramHost host) throws Exception {
        host.write(
                "application.properties",
                GUIDE.block("properties", host.endpoint(GUIDE).replacements()));
        Map<String, String> environment =
                Map.of("CLASSPATH", "classes:" + InstalledPrograms.libraries("spring") + "/*");
        host.start(environment, List.of(JDK + "/bin/javac"), "-proc:none", "-d", "classes", SOURCE.toString())
                .succeed();
        return host.start(environment, List.of(JDK + "/bin/java"), "-XX:TieredStopAtLevel=1", "billing.Billing");
    }
}
