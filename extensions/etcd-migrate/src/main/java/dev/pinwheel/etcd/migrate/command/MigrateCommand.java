package dev.pinwheel.etcd.migrate.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.migrate.Comparison;
import dev.pinwheel.etcd.migrate.Deletion;
import dev.pinwheel.etcd.migrate.KeysWithTtl;
import dev.pinwheel.etcd.migrate.MigrationException;
import dev.pinwheel.etcd.migrate.MigrationPlan;
import dev.pinwheel.etcd.migrate.V2Migration;
import dev.pinwheel.etcd.migrate.internal.Text;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.ErrorCode;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The {@code migrate-v2} command. */
public final class MigrateCommand {
    private static final int DONE = 0;
    private static final int KEYS_DIFFER = 1;
    private static final int WRONG_ARGUMENTS = 2;
    private static final int FAILED = 3;

    private static final Logger CLIENT_LOG = Logger.getLogger("dev.pinwheel.etcd");

    private MigrateCommand() {}

    /**
     * Runs the command. A signal such as Ctrl-C is the normal way to stop a copy, which then prints its summary and
     * exits with status 0.
     */
    public static void main(String[] args) {
        CLIENT_LOG.setLevel(Level.SEVERE); // The copy handles failovers and gaps, and reports outages itself.
        Thread main = Thread.currentThread();
        CompletableFuture<Integer> status = new CompletableFuture<>();
        Runnable stop = () -> {
            main.interrupt();
            Runtime.getRuntime()
                    .halt(status.completeOnTimeout(FAILED, 10, TimeUnit.SECONDS).join());
        };
        Runtime.getRuntime().addShutdownHook(new Thread(stop, "pinwheel-migrate-stop"));
        try {
            status.complete(run(
                    List.of(args), new PrintStream(System.out, true, UTF_8), new PrintStream(System.err, true, UTF_8)));
        } finally {
            status.complete(FAILED);
        }
        System.exit(status.join());
    }

    /** Runs the command until it is done or the thread is interrupted, and returns the exit status. */
    public static int run(List<String> words, PrintStream out, PrintStream err) {
        Output output = new Output(out, err, words.contains("--json"));
        Warnings warnings = new Warnings(output);
        try (warnings) {
            Arguments arguments = new Arguments(words);
            if (arguments.has("--help")) {
                out.print(Arguments.HELP);
                return DONE;
            }
            Clients clients = new Clients(arguments);
            if (arguments.has("--check-upgrade")) {
                return checkUpgrade(clients, output);
            }
            try (EtcdV2Client v2 = clients.v2();
                    EtcdClient v3 = clients.v3()) {
                return runStep(arguments, plan(arguments, v2, v3), output);
            }
        } catch (IllegalArgumentException e) {
            output.error(e.getMessage() + "\nRun with --help to list the options.");
            return WRONG_ARGUMENTS;
        } catch (MigrationException | EtcdException | IllegalStateException | OutOfMemoryError e) {
            output.error(e.getMessage() + advice(e));
            return FAILED;
        } catch (InterruptedException _) {
            output.error("interrupted. It is safe to rerun this step");
            return FAILED;
        } catch (RuntimeException unexpected) {
            output.error(Text.escaped(unexpected.toString()));
            throw unexpected;
        }
    }

    private static int checkUpgrade(Clients clients, Output output) throws InterruptedException {
        try (EtcdV2Client v2 = clients.v2()) {
            UpgradeCheck check = UpgradeCheck.run(v2);
            output.upgrade(check);
            return check.isReady() ? DONE : KEYS_DIFFER;
        }
    }

    private static MigrationPlan plan(Arguments arguments, EtcdV2Client v2, EtcdClient v3) {
        MigrationPlan plan = V2Migration.from(v2, arguments.get("--from")).to(v3);
        if (arguments.has("--ttl")) {
            plan = plan.keysWithTtl(KeysWithTtl.LEASE);
        } else if (arguments.has("--skip-ttl")) {
            plan = plan.keysWithTtl(KeysWithTtl.LEAVE_OUT);
        }
        if (arguments.has("--allow-open-target")) {
            plan = plan.allowOpenTarget();
        }
        if (arguments.has("--to-prefix")) {
            plan = plan.toPrefix(arguments.get("--to-prefix"));
        }
        for (String path : arguments.all("--hidden")) {
            plan = plan.hidden(path);
        }
        return arguments.has("--overwrite") ? plan.overwrite() : plan;
    }

    private static int runStep(Arguments arguments, MigrationPlan plan, Output output) {
        if (arguments.has("--verify")) {
            Comparison comparison = plan.verify();
            output.comparison(comparison);
            return comparison.isEqual() ? DONE : KEYS_DIFFER;
        }
        if (arguments.has("--delete-source")) {
            Deletion deletion = plan.deleteSource(output::deleting);
            output.deletion(deletion);
            return deletion.isComplete() ? DONE : KEYS_DIFFER;
        }
        V2Migration copy = plan.start();
        try (copy) {
            while (true) {
                copy.followFor(Duration.ofSeconds(1));
                output.progress(copy.progress());
            }
        } catch (MigrationException ended) {
            if (Thread.interrupted()) {
                return DONE;
            }
            throw ended;
        } finally {
            output.summary(copy.progress());
        }
    }

    /** Returns a line of advice for the failure, or an empty string if there is none. */
    private static String advice(Throwable failure) {
        if (failure instanceof OutOfMemoryError) {
            return "\nGive Java more memory, for example with JDK_JAVA_OPTIONS=-Xmx2g, and rerun this step.";
        }
        if (failure instanceof KeysException refused) {
            return refused.code() == ErrorCode.UNAUTHORIZED ? "\nCheck --user and --password-file." : "";
        }
        if (failure instanceof RefusedException refused) {
            return switch (refused.reason()) {
                case WRONG_PASSWORD, PERMISSION_DENIED ->
                    "\nCheck --to-user and --to-password-file. The user needs read and write access to the"
                            + " target prefix and pinwheel/migrate-v2/.";
                case OUT_OF_SPACE ->
                    "\nv3 is full. Compact and defragment it, or raise --quota-backend-bytes."
                            + " Then run etcdctl alarm disarm and rerun this step.";
                default -> "";
            };
        }
        Throwable cause = failure.getCause();
        return cause == null ? "" : advice(cause);
    }
}
