package io.raftkv.ctl.feature.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each fake node sends a list of scripted responses. It then rejects the token, which ends the command. */
final class KvWatchCommandTest {
    private static final String PUT = "{'op':'put','key':'a/%s','value':'%s','revision':%d}";
    private static final String COMPACTED = "410 {'code':'COMPACTED','error':'too old'}";

    @TempDir
    private Path home;

    private final List<HttpServer> nodes = new ArrayList<>();
    private final List<String> queries = new CopyOnWriteArrayList<>();

    private volatile Runnable onRequest = () -> {};

    @AfterEach
    void stop() {
        nodes.forEach(node -> node.stop(0));
    }

    @Test
    void shouldResumeOnAnotherNodeWithoutPrintingPartialBatch() throws IOException {
        String batch = "{'changes':[" + PUT.formatted("b", "2", 12) + "]}\n";
        startNode("200 {'revision':10}\n{'revision':11,'changes':[" + PUT.formatted("a", "1", 11) + "]}\n" + batch
                + "{'revi");
        startNode("404 {'code':'UNKNOWN_PATH','error':'no such path'}");
        startNode("200 " + batch + "{'revision':13,'changes':[{'op':'delete','key':'a/a','revision':13}]}\n");

        CtlRun run = watch("a/");

        assertThat(run.outLines()).containsExactly("11  put     a/a  1", "12  put     a/b  2", "13  delete  a/a");
        assertThat(queries.subList(1, 4))
                .containsExactly(
                        "values=true&prefix=a/&after=11",
                        "values=true&prefix=a/&after=11",
                        "values=true&prefix=a/&after=13");
        assertThat(run.code()).isEqualTo(ExitCode.ACCESS_DENIED);
    }

    @Test
    void shouldShowCauseOfAutomaticDeletion() throws IOException {
        startNode(
                "200 {'revision':10}\n{'revision':12,'changes':[{'op':'delete','key':'a/a','revision':11,'cause':'expired'},"
                        + "{'op':'delete','key':'a/b','revision':12,'cause':'session'}]}\n");

        assertThat(watch("a/").outLines())
                .containsExactly("11  delete  a/a  (expired)", "12  delete  a/b  (session ended)");
    }

    @Test
    void shouldWaitWhileNoNodeServes() throws IOException {
        String noLeader = "503 {'code':'NO_LEADER','error':'no leader'}";
        startNode(
                "200 {'revision':10}\n{'end':'NEW_IN_A_LATER_VERSION','error':'go away'}\n",
                noLeader,
                "200 {'revision':11,'changes':[" + PUT.formatted("a", "1", 11) + "]}\n");

        CtlRun run = watch("a/", "--once", "-o", "json");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.outLines()).singleElement().asString().contains("\"KeysChanged\"", "\"key\":\"a/a\"");
        assertThat(run.err()).contains("no node can serve the watch (no leader)", "watch resumed");
    }

    @Test
    void shouldOmitNamesThatAScriptWouldMisread() throws IOException {
        startNode("200 {'revision':3,'changes':[" + PUT.formatted("x\\nprod/db", "", 1)
                + ",{'op':'put','key':'/w==','key_encoding':'base64','revision':2}," + PUT.formatted("b", "", 3)
                + "]}\n");

        CtlRun run = watch("a/", "--once", "-o", "name");

        assertThat(run.outLines()).containsExactly("a/b");
        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
    }

    @Test
    void shouldPrintOneEscapedLinePerChange() throws IOException {
        startNode("200 {'reset':true}\n{'revision':3,'changes':[" + PUT.formatted("a", "x\\n\\u001b[2J", 1)
                + ",{'op':'put','key':'/w==','key_encoding':'base64','omitted':true,'revision':2}]}\n");

        CtlRun run = CtlRun.with(home).endpoints(endpoints()).terminal().run("kv", "watch", "", "--initial");

        assertThat(run.out()).doesNotContain("\u001b");
        assertThat(run.outLines())
                .hasSize(3)
                .startsWith("3  reset   current keys: 2")
                .endsWith("2  put     base64:/w==  (too large to show; use kv get)");
        assertThat(queries).startsWith("values=true&initial=true", "values=true&after=3&initial=true");
    }

    @Test
    void shouldReportMissedChanges() throws IOException {
        startNode("200 {'revision':10}\n", COMPACTED, COMPACTED);
        startNode("503 {'code':'DRAINING','error':'drained'}", COMPACTED, "503 {'code':'DRAINING','error':'drained'}");

        CtlRun run = watch("a/");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("the changes after revision 10 are no longer in the watch buffer", "--initial");
    }

    @Test
    void shouldReportThatWatchesAreDisabled() throws IOException {
        startNode("404 {'code':'UNKNOWN_PATH','error':'no such path'}");

        assertThat(watch("a/").err()).contains("watches are disabled", "watch.history");
    }

    @Test
    void shouldRunOnlyCommandAfterDelimiter() throws IOException {
        startNode("200 {'revision':10}\n");
        Path made = home.resolve("made");

        CtlRun twoPrefixes = watch("a/", "touch", made.toString());
        CtlRun absent = watch("a/", "--", "no-such-program --reload");

        assertThat(twoPrefixes.code()).isEqualTo(ExitCode.USAGE);
        assertThat(made).doesNotExist();
        assertThat(absent.code()).isEqualTo(ExitCode.USAGE);
        assertThat(absent.err()).contains("cannot run no-such-program --reload: No such file", "sh -c");
    }

    @Test
    void shouldAcceptThePrefixOptionAndWarnAboutAGlob() throws IOException {
        startNode("200 {'revision':10}\n");

        assertThat(watch("--prefix", "a/*", "--", "no-such-program").err())
                .contains("* is not a wildcard; did you mean 'a/'?", "cannot run no-such-program");
        watch("--prefix", "b/");
        assertThat(queries).contains("values=true&prefix=b/");
    }

    @Test
    void shouldResumeOnTheNewNodesOfItsOwnContext() throws IOException {
        String draining = "503 {'code':'DRAINING','error':'drained'}";
        startNode("200 {'revision':10}\n", draining, draining);
        startNode("200 {'revision':11,'changes':[" + PUT.formatted("a", "1", 11) + "]}\n");
        startNode();
        useContext("prod", 0);
        onRequest = () -> {
            onRequest = () -> {};
            useContext("prod", 1);
            useContext("staging", 2);
        };

        CtlRun run = CtlRun.with(home).run("kv", "watch", "a/", "--once");

        assertThat(run.outLines()).as(run.err()).containsExactly("11  put     a/a  1");
        assertThat(queries).endsWith("values=true&prefix=a/&after=10");
    }

    private void useContext(String name, int node) {
        String entry =
                "id=node1,http=http://127.0.0.1:" + nodes.get(node).getAddress().getPort();
        CtlRun added = CtlRun.with(home).run("context", "add", name, "--replace", "--node", entry);
        assertThat(added.code()).as(added.err()).isEqualTo(ExitCode.OK);
        CtlRun.with(home).run("context", "use", name);
    }

    private CtlRun watch(String... arguments) {
        List<String> words = new ArrayList<>(List.of("kv", "watch"));
        words.addAll(List.of(arguments));
        return CtlRun.with(home).endpoints(endpoints()).run(words.toArray(String[]::new));
    }

    private String endpoints() {
        return nodes.stream()
                .map(node -> "http://127.0.0.1:" + node.getAddress().getPort())
                .collect(Collectors.joining(","));
    }

    /** @param responses each a status, a space and a body with single quotation marks */
    private void startNode(String... responses) throws IOException {
        Queue<String> script = new ConcurrentLinkedQueue<>(List.of(responses));
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/watch", exchange -> {
            exchange.getResponseHeaders().set("X-Raftkv-Cluster", "c1/1");
            respond(exchange, script.poll());
        });
        node.start();
        nodes.add(node);
    }

    private void respond(HttpExchange exchange, String next) throws IOException {
        String response = next == null ? "401 {'code':'UNAUTHENTICATED','error':'the script is over'}" : next;
        onRequest.run();
        queries.add(exchange.getRequestURI().getQuery());
        try (exchange) {
            exchange.sendResponseHeaders(Integer.parseInt(response.substring(0, 3)), 0);
            exchange.getResponseBody()
                    .write(response.substring(4).replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        }
    }
}
