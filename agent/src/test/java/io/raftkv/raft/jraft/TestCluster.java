package io.raftkv.raft.jraft;

import static io.raftkv.raft.jraft.TestMember.FIRST_EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.FreePorts;
import io.raftkv.raft.Await;
import io.raftkv.raft.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Runs the members of one Raft group in this process, on free loopback ports. */
final class TestCluster implements AutoCloseable {
    private final Path directory;
    private final Duration electionTimeout;
    private final UUID clusterId = UUID.randomUUID();
    private final List<TestMember> members = new ArrayList<>();

    TestCluster(Path directory) {
        this(directory, TestMember.DEFAULT_ELECTION_TIMEOUT);
    }

    private TestCluster(Path directory, Duration electionTimeout) {
        this.directory = directory;
        this.electionTimeout = electionTimeout;
    }

    /** A cluster of {@code size} voters that has a leader. */
    static TestCluster of(int size, Path directory) throws IOException {
        return of(size, directory, TestMember.DEFAULT_ELECTION_TIMEOUT);
    }

    static TestCluster of(int size, Path directory, Duration electionTimeout) throws IOException {
        TestCluster cluster = new TestCluster(directory, electionTimeout);
        TestMember bootstrapNode = cluster.addMember();
        bootstrapNode.bootstrapAfterTerm(0);
        cluster.awaitLeader();
        while (cluster.members.size() < size) {
            TestMember joiner = cluster.addMember();
            joiner.join(FIRST_EPOCH);
            cluster.change(leader -> leader.engine().addVoter(joiner.address()));
        }
        return cluster;
    }

    TestMember addMember() throws IOException {
        Path data = directory.resolve("member-" + members.size());
        Files.createDirectories(data);
        TestMember member = new TestMember(clusterId, data, new PeerAddress("127.0.0.1", FreePorts.next()));
        member.electionTimeout(electionTimeout);
        members.add(member);
        return member;
    }

    List<TestMember> members() {
        return members;
    }

    Optional<TestMember> leader() {
        return members.stream().filter(TestMember::leads).findFirst();
    }

    TestMember awaitLeader() {
        Await.until("a member leads", () -> leader().isPresent());
        return leader().orElseThrow();
    }

    /**
     * Retries a request on the current leader until it succeeds, because leadership can change on a busy machine.
     * Membership changes are idempotent.
     */
    void change(Function<TestMember, CompletableFuture<?>> change) {
        Await.until("the change succeeds", () -> {
            try {
                return change.apply(awaitLeader())
                        .handle((done, failure) -> failure == null)
                        .get(10, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException | InterruptedException e) {
                return false;
            }
        });
    }

    /** Any running member that does not lead. */
    TestMember follower() {
        return members.stream()
                .filter(member -> member.isRunning() && !member.leads())
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        members.forEach(TestMember::stop);
        for (TestMember member : members) {
            assertThat(member.fatalCause())
                    .as("what stopped %s", member.address())
                    .isNull();
        }
    }
}
