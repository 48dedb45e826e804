package dev.pinwheel.etcd.tests.v3.client;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Runs several programs in one JVM at the same time. When its input ends, it interrupts those that still run. */
final class ProgramRunner {
    private ProgramRunner() {}

    /**
     * Starts the programs.
     *
     * @param commands the name of a class without a package, and its arguments after blanks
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
            // The input ends when the test stops this process.
        }
        threads.forEach(Thread::interrupt);
    }

    /** Otherwise all programs would wait for that at the same time, some of them with a short deadline. */
    private static void loadClasses() {
        try (EtcdClient client = EtcdClient.connect(System.getProperty("endpoint"));
                Lock lock = client.locks().acquire("loading")) {
            client.async().kv().guardedBy(lock).put("loaded", "").join();
        } catch (RefusedException withoutLogin) {
            // The classes are loaded all the same.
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
