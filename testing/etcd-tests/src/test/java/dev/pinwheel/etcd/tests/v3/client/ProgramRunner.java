package dev.pinwheel.etcd.tests.v3.client;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Runs several programs concurrently in one JVM, and interrupts them when stdin is closed. */
final class ProgramRunner {
    private ProgramRunner() {}

    /**
     * Starts the programs.
     *
     * @param commands one string per program: a class name followed by space-separated arguments
     */
    public static void main(String... commands) throws IOException {
        loadClasses();
        List<Thread> threads = new ArrayList<>();
        for (String command : commands) {
            Thread thread = new Thread(() -> run(command), command);
            thread.start();
            threads.add(thread);
        }
        while (System.in.read() >= 0) {
            // Block until the test closes stdin.
        }
        threads.forEach(Thread::interrupt);
    }

    /** Loads the client's classes up front, so that class loading does not use up the programs' short deadlines. */
    private static void loadClasses() {
        try (EtcdClient client = EtcdClient.connect(System.getProperty("endpoint"));
                Lock lock = client.locks().acquire("loading")) {
            client.async().kv().guardedBy(lock).put("loaded", "").join();
        } catch (RefusedException withoutLogin) {
            // Even a rejected call loads the classes.
        }
    }

    private static void run(String command) {
        List<String> words = Arrays.asList(command.split(" ", -1));
        String[] arguments = words.subList(1, words.size()).toArray(String[]::new);
        try {
            Class.forName(words.get(0)).getMethod("main", String[].class).invoke(null, (Object) arguments);
            System.out.println(command + " has ended");
        } catch (InvocationTargetException thrown) {
            System.out.println(command + " has thrown " + thrown.getCause());
            throw new IllegalStateException(command, thrown.getCause());
        } catch (ReflectiveOperationException unusable) {
            throw new IllegalStateException(command, unusable);
        }
    }
}
