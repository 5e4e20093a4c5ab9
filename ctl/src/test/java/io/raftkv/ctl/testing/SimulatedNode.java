package io.raftkv.ctl.testing;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.node.AgentBinaryInfo;
import io.raftkv.api.node.DrainResponse;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeProgress;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.host.AgentBinaryReport;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.LogQuery;
import io.raftkv.ctl.base.host.NodeFileAccess;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A node of a {@link SimulatedCluster}, which simulates its host, its service, its installed binary and its agent. */
public final class SimulatedNode implements ManagedNode, HostService, AgentInstaller {
    public static final long SNAPSHOT_BYTES = 600;

    private static final int STOP_CALLS = 3;

    private final String id;
    private final SimulatedCluster cluster;
    public final SimulatedData data;
    private boolean member;
    private boolean voter;
    private boolean staysNonvoter;
    private String instance;
    boolean draining;
    int lag;
    /** The number of consecutive calls during which the node has lagged. */
    int callsBehind;
    /** The number of times that the agent has started, including the initial start. */
    private int boots;

    private String program;
    private final List<String> logLines = new ArrayList<>();
    private boolean startsAtBoot;
    private boolean reinstalled;

    private ServiceState state = ServiceState.STOPPED;
    private int stepsLeft;
    private long receivedBytes = SNAPSHOT_BYTES;
    private long chunkBytes;
    private boolean hung;
    private boolean vanished;
    private StartGuard guard;
    private BooleanSupplier exitsAtStartup = () -> false;

    SimulatedNode(SimulatedCluster cluster, String id) {
        this.cluster = cluster;
        this.id = id;
        this.data = new SimulatedData(cluster, this);
    }

    /** Makes the node a running member of the initial cluster. */
    void initializeAsMember(boolean votes) {
        member = true;
        voter = votes;
        staysNonvoter = !votes;
        boots = 1;
        program = "1";
        startsAtBoot = true;
        state = ServiceState.RUNNING;
        data.content = SimulatedData.Content.OLD;
    }

    void admitted(JoinRequest request) {
        if (member && !request.instanceId().equals(instance)) {
            cluster.violations.add(id + " is admitted while its old life is a member");
        }
        member = true;
        instance = request.instanceId();
        staysNonvoter = request.nonvoter() != null;
    }

    void removed() {
        member = false;
        voter = false;
    }

    public boolean isMember() {
        return member;
    }

    public boolean isVoter() {
        return member && voter;
    }

    /** Returns whether the data belongs to a current member. Otherwise, the agent exits at startup. */
    private boolean mayRun() {
        return switch (data.content) {
            case OLD -> member && instance == null;
            case JOINED -> member;
            case PROVIDED -> data.marked && member && instance != null;
            case NONE -> false;
        };
    }

    public void down() {
        state = ServiceState.STOPPED;
    }

    /** Leaves the node stopped, with a fresh installation. */
    public void reinstall() {
        down();
        reinstalled = true;
    }

    @Override
    public boolean isFreshInstallation() {
        return reinstalled;
    }

    /** Begins a stop that has not completed yet. */
    public void stops() {
        state = ServiceState.STOPPING;
        stepsLeft = STOP_CALLS;
    }

    /** Stops the node and makes its host unreachable. */
    public void vanish() {
        down();
        vanished = true;
    }

    /** Keeps the process running, but makes it unresponsive. */
    public void hang() {
        hung = true;
    }

    /** Makes the process exit immediately after each start while the condition is true. */
    public void exitsAtStartupIf(BooleanSupplier condition) {
        exitsAtStartup = condition;
    }

    /** Applies nothing until a snapshot has arrived. One chunk arrives whenever the received bytes are measured. */
    public void receiveSnapshot(long chunkBytes) {
        this.chunkBytes = chunkBytes;
        receivedBytes = 0;
    }

    long measureReceivedBytes() {
        receivedBytes += chunkBytes;
        return receivedBytes;
    }

    public boolean isUp() {
        return state == ServiceState.RUNNING && !hung;
    }

    public boolean isDraining() {
        return draining;
    }

    public int boots() {
        return boots;
    }

    public String program() {
        return program;
    }

    /** Advances a stop, a start or replication by one step, whether or not raftkvctl is still running. */
    void advance(boolean calm) {
        if (state == ServiceState.STOPPING && --stepsLeft <= 0) {
            state = ServiceState.STOPPED;
        } else if (state == ServiceState.STARTING && --stepsLeft <= 0) {
            boolean runs = mayRun() && !exitsAtStartup.getAsBoolean();
            state = runs ? ServiceState.RUNNING : ServiceState.STOPPED;
            lag = calm ? 0 : cluster.random.nextInt(2) * 500;
            if (runs && data.content == SimulatedData.Content.PROVIDED) {
                data.content = SimulatedData.Content.JOINED;
            }
        } else if (receivedBytes < SNAPSHOT_BYTES) {
            lag = 1000;
        } else if (isUp() && cluster.random.nextInt(6) == 0) {
            lag = 0;
            voter |= member && !staysNonvoter && mayRun();
        } else if (!calm && isUp() && lag == 0 && cluster.random.nextInt(40) == 0) {
            lag = 500; // Simulates a slow disk or a congested network.
        }
        callsBehind = lag == 0 ? 0 : callsBehind + 1;
    }

    void catchUp() {
        lag = 0;
        callsBehind = 0;
    }

    NodeStatus status(String leader) {
        boolean up = isUp();
        return new NodeStatus(
                id,
                id.equals(leader) ? "leader" : "follower",
                voter ? "Voter" : "Nonvoter",
                up ? draining ? "drained" : "up" : "down",
                "1.0.0",
                up ? 1000L - lag : null,
                up ? (long) lag : null,
                1L,
                1,
                1,
                1L,
                1L,
                1L,
                1L,
                1L,
                up ? Integer.toString(boots) : null,
                up ? draining : null,
                up && voter,
                up,
                id + ":7000",
                http(),
                up ? SimulatedCluster.ID + "/1" : null,
                List.of(),
                null);
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public String http() {
        return "http://" + id;
    }

    @Override
    public Path dataDirectory() {
        return Path.of("/var/lib/raftkv");
    }

    @Override
    public HostService service() {
        return this;
    }

    @Override
    public AgentInstaller software() {
        return this;
    }

    @Override
    public NodeFileAccess files() {
        return new NodeFileAccess(data, data, directory -> Optional.empty());
    }

    @Override
    public boolean isReady() {
        return cluster.ask(
                () -> isUp() && !draining && lag == 0 && !cluster.leader().isEmpty());
    }

    @Override
    public Optional<NodeProgress> progress() {
        return cluster.ask(this::isUp)
                ? Optional.of(new NodeProgress(Optional.of(1L), 1000 - lag, 1000, SNAPSHOT_BYTES))
                : Optional.empty();
    }

    @Override
    public DrainResponse drain(Duration timeout, Consumer<DrainResponse> progress) {
        requireUp();
        cluster.call(() -> draining = true);
        for (int left = cluster.random.nextInt(3); left > 0; left--) {
            progress.accept(new DrainResponse(id, DrainResponse.DRAINING, cluster.leader(), left, 1));
            cluster.call(() -> {});
        }
        requireUp();
        DrainResponse[] response = new DrainResponse[1];
        cluster.call(() -> response[0] = new DrainResponse(
                id, draining ? DrainResponse.DRAINED : DrainResponse.SERVING, cluster.leader(), 0, 1));
        return response[0];
    }

    private void requireUp() {
        if (!isUp()) {
            throw new CtlException(ExitCode.FAILURE, id + " does not answer");
        }
    }

    @Override
    public void undrain() {
        requireUp();
        cluster.call(() -> draining = false);
    }

    @Override
    public Optional<StartGuard> startGuard() {
        cluster.call(() -> {});
        return Optional.ofNullable(guard);
    }

    @Override
    public void setStartGuard(StartGuard next) {
        cluster.call(() -> guard = next);
    }

    @Override
    public void liftStartGuard() {
        cluster.call(() -> guard = null);
    }

    /** Returns whether starting the service now could bootstrap an empty cluster. */
    boolean couldBootstrap() {
        boolean empty = data.content == SimulatedData.Content.NONE || data.content == SimulatedData.Content.PROVIDED;
        return program != null && guard == null && empty && !data.marked;
    }

    @Override
    public void start(Duration timeout) {
        if (guard != null) {
            throw guard.refusal(id);
        }
        cluster.call(() -> {
            if (state == ServiceState.STOPPED) {
                state = ServiceState.STARTING;
                stepsLeft = 4;
                draining = false;
                boots++;
            }
        });
        while (state == ServiceState.STARTING) {
            cluster.call(() -> {});
        }
    }

    @Override
    public void stop(Duration timeout) {
        cluster.call(() -> {
            if (isUp() && isMember()) {
                cluster.stopping(this);
            }
            if (state == ServiceState.RUNNING || state == ServiceState.STARTING) {
                hung = false;
                stops();
            }
        });
        while (state == ServiceState.STOPPING) {
            cluster.call(() -> {});
        }
    }

    @Override
    public ServiceStatus status() {
        if (vanished) {
            throw new HostException(HostProblem.HOST_UNREACHABLE, id + " cannot be reached", null);
        }
        ServiceStatus[] seen = new ServiceStatus[1];
        cluster.call(() -> seen[0] = new ServiceStatus(
                state, state == ServiceState.STOPPED ? Optional.empty() : Optional.of(1L), "simulated"));
        return seen[0];
    }

    @Override
    public boolean startsAtBoot() {
        return cluster.ask(() -> startsAtBoot);
    }

    @Override
    public void setStartsAtBoot(boolean starts) {
        cluster.call(() -> startsAtBoot = starts);
    }

    public void appendToLog(String line) {
        logLines.add(line);
    }

    @Override
    public void log(LogQuery query, Consumer<String> lines) {
        logLines.forEach(lines);
    }

    @Override
    public Optional<String> installed() {
        cluster.call(() -> {});
        return Optional.ofNullable(program);
    }

    @Override
    public void install(String mark, Duration timeout) {
        cluster.call(() -> {
            requireDown("its program is exchanged");
            program = mark;
        });
    }

    @Override
    public void remove() {
        cluster.call(() -> {
            requireDown("its program is removed");
            program = null;
        });
    }

    void requireDown(String description) {
        if (state == ServiceState.RUNNING) {
            cluster.violations.add(id + " runs while " + description);
        }
    }

    @Override
    public void prune() {}

    @Override
    public void awaitPackageManager(String mark, Duration timeout) {}

    @Override
    public String signToken(String name, Duration life) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<String> previous() {
        return Optional.empty();
    }

    @Override
    public String stage(AgentPackage agentPackage, Duration timeout) {
        return agentPackage.name();
    }

    @Override
    public void saveForRollback() {
        throw new UnsupportedOperationException();
    }

    @Override
    public AgentBinaryReport inspect(String mark) {
        return new AgentBinaryReport(
                new AgentBinaryInfo("1." + mark + ".0", mark, Map.of(), Map.of(), Map.of()), List.of());
    }

    @Override
    public List<String> validate(String configuration) {
        throw new UnsupportedOperationException();
    }

    @Override
    public AgentPackage fetch(Path directory) {
        throw new UnsupportedOperationException();
    }
}
