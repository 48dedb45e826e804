package dev.pinwheel.etcd.tests.v2;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.tests.support.ApiStyle;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One combination of server type, transport and API style in the v2 matrix tests. */
record Setup(Cluster.Kind servers, String transport, ApiStyle style) {
    /** The combinations for the default build, which cover each server type and each API style once. */
    private static final List<Setup> SELECTED = List.of(
            new Setup(Cluster.Kind.EMBEDDED, "okhttp", ApiStyle.BLOCKING),
            new Setup(Cluster.Kind.REAL, "jetty", ApiStyle.ASYNCHRONOUS));

    /** Returns the setups, each with a cluster of one member. JUnit closes the cluster after the tests. */
    static Stream<Running> ofOne() {
        return all().map(setup -> new Running(setup, 1));
    }

    /** Returns the setups, each with a cluster of three members. */
    static Stream<Running> ofThree() {
        return all().map(setup -> new Running(setup, 3));
    }

    private static Stream<Setup> all() {
        List<Setup> setups = new ArrayList<>();
        for (Cluster.Kind servers : Cluster.Kind.all()) {
            for (String transport : Transports.ALL) {
                for (ApiStyle style : ApiStyle.values()) {
                    setups.add(new Setup(servers, transport, style));
                }
            }
        }
        return setups.stream().filter(setup -> Transports.EVERY_COMBINATION || SELECTED.contains(setup));
    }

    /**
     * A setup and its cluster. The test class must call {@link #start}. If the argument source started the cluster, a
     * missing etcd would skip every setup, including the embedded ones.
     */
    static final class Running implements AutoCloseable {
        private final Setup setup;
        private final int members;
        private Optional<Cluster> cluster = Optional.empty();

        private Running(Setup setup, int members) {
            this.setup = setup;
            this.members = members;
        }

        void start() {
            cluster = Optional.of(setup.servers().start(members));
        }

        Cluster.Kind servers() {
            return setup.servers();
        }

        ApiStyle style() {
            return setup.style();
        }

        String[] endpoints() {
            return cluster.orElseThrow().endpoints();
        }

        EtcdV2Client.Builder client() {
            return Transports.client().endpoints(endpoints()).transport(setup.transport());
        }

        EtcdV2Client client(String userName, String password) {
            return client().credentials(new Credentials(userName, password)).build();
        }

        @Override
        public void close() {
            cluster.ifPresent(Cluster::close);
        }

        @Override
        public String toString() {
            return setup.toString();
        }
    }
}
