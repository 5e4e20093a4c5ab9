package io.raftkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that every relative link in the Markdown files resolves, and that every page is reachable from the README. */
final class DocumentLinksTest {
    private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
    private static final Path README = PROJECT.resolve("README.md");
    private static final Set<String> SKIPPED_DIRECTORIES = Set.of("target", ".git");
    private static final Pattern CODE = Pattern.compile("`[^`]*`");
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern EXTERNAL_LINK = Pattern.compile("[a-z]+:.*");

    private static final Map<Path, Page> PAGES = new TreeMap<>();

    /** @param anchors the anchors that GitHub generates for the page's headings */
    private record Page(Path file, List<String> links, Set<String> anchors) {
        static Page read(Path file) throws IOException {
            Page page = new Page(file, new ArrayList<>(), new HashSet<>());
            Map<String, Integer> seen = new HashMap<>();
            boolean inBlock = false;
            for (String line : Files.readAllLines(file)) {
                if (line.strip().startsWith("```")) {
                    inBlock = !inBlock;
                } else if (!inBlock && line.startsWith("#")) {
                    String anchor = anchor(line);
                    int before = seen.merge(anchor, 1, Integer::sum) - 1;
                    page.anchors.add(before == 0 ? anchor : anchor + "-" + before);
                } else if (!inBlock) {
                    Matcher link = LINK.matcher(CODE.matcher(line).replaceAll(""));
                    while (link.find()) {
                        page.links.add(link.group(1));
                    }
                }
            }
            return page;
        }

        private static String anchor(String heading) {
            return heading.replaceFirst("^#+", "")
                    .strip()
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-');
        }

        /** The file or directory that a link leads to. */
        Path target(String link) {
            String path = link.replaceFirst("#.*", "");
            return path.isEmpty() ? file : file.resolveSibling(path).normalize();
        }
    }

    @BeforeAll
    static void readEveryPage() throws IOException {
        Files.walkFileTree(PROJECT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return SKIPPED_DIRECTORIES.contains(directory.getFileName().toString())
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (file.toString().endsWith(".md")) {
                    PAGES.put(file, Page.read(file));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        assertThat(PAGES).hasSizeGreaterThan(40);
    }

    @Test
    void shouldResolveEveryLinkAndAnchor() {
        List<String> broken = new ArrayList<>();
        int followed = 0;
        for (Page page : PAGES.values()) {
            for (String link : page.links()) {
                if (!EXTERNAL_LINK.matcher(link).matches()) {
                    followed++;
                    if (!resolves(page, link)) {
                        broken.add(PROJECT.relativize(page.file()) + ": " + link);
                    }
                }
            }
        }
        assertThat(broken).isEmpty();
        assertThat(followed).isGreaterThan(100);
    }

    @Test
    void shouldReachEveryPageFromTheReadme() {
        Set<Path> reached = new HashSet<>(Set.of(README));
        Deque<Path> unread = new ArrayDeque<>(reached);
        while (!unread.isEmpty()) {
            Page page = PAGES.get(unread.remove());
            for (String link : page.links()) {
                Path target = page.target(link);
                if (PAGES.containsKey(target) && reached.add(target)) {
                    unread.add(target);
                }
            }
        }
        Set<Path> linkedFromNowhere = new TreeSet<>(PAGES.keySet());
        linkedFromNowhere.removeAll(reached);
        assertThat(linkedFromNowhere).isEmpty();
    }

    private static boolean resolves(Page page, String link) {
        Path target = page.target(link);
        int anchor = link.indexOf('#');
        return anchor < 0
                ? Files.exists(target)
                : PAGES.containsKey(target) && PAGES.get(target).anchors().contains(link.substring(anchor + 1));
    }
}
