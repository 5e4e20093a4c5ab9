package io.raftkv.ctl.feature.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A support bundle, unpacked with {@code tar}.
 *
 * @param files the contents by path below the top-level directory, in archive order
 */
public record UnpackedBundle(Map<String, String> files) {
    public static UnpackedBundle of(Path archive) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(archive.getParent(), "unpacked");
        Process tar = new ProcessBuilder("tar", "-xzvf", archive.toString(), "-C", directory.toString())
                .redirectErrorStream(true)
                .start();
        String names = new String(tar.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(tar.waitFor()).as(names).isZero();
        Map<String, String> files = new LinkedHashMap<>();
        for (String name : names.lines().toList()) {
            files.put(name.substring(name.indexOf('/') + 1), Files.readString(directory.resolve(name)));
        }
        return new UnpackedBundle(files);
    }

    public String text(String file) {
        assertThat(files.keySet()).contains(file);
        return files.get(file);
    }

    /** Asserts that no file contains the text, whether plain, hexadecimal, percent-encoded or inside Base64 data. */
    public void assertWithout(String planted) {
        byte[] bytes = planted.getBytes(StandardCharsets.UTF_8);
        List<String> forms = new ArrayList<>(List.of(
                planted,
                HexFormat.of().formatHex(bytes),
                HexFormat.of().withPrefix("%").formatHex(bytes)));
        for (int before = 0; before < 3; before++) {
            byte[] shifted = ("x".repeat(before) + planted).getBytes(StandardCharsets.UTF_8);
            for (Base64.Encoder encoder : List.of(Base64.getEncoder(), Base64.getUrlEncoder())) {
                String encoded = encoder.encodeToString(shifted);
                forms.add(encoded.substring(4, encoded.length() - 4));
            }
        }
        files.forEach((name, text) -> forms.forEach(form ->
                assertThat(name + "\n" + text).as("%s in %s", planted, name).doesNotContainIgnoringCase(form)));
    }
}
