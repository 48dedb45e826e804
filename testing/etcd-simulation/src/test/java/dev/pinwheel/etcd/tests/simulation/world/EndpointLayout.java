package dev.pinwheel.etcd.tests.simulation.world;

import dev.pinwheel.etcd.spi.HttpRequest;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The ways that client endpoints can map to members. The addresses and hostnames are never really contacted or
 * resolved.
 */
public enum EndpointLayout {
    /** One endpoint for each member. */
    MEMBERS,
    /** A single load balancer, which routes each new connection to a random running member. */
    BALANCER,
    /** A single hostname that resolves to all three members. */
    NAME;

    private static final String NETWORK = "192.0.2.";
    private static final String HOST = "etcd.test";
    private static final int BALANCER_NUMBER = 100;

    List<URI> endpoints(int members) {
        return switch (this) {
            case MEMBERS ->
                IntStream.range(0, members).mapToObj(EndpointLayout::url).toList();
            case BALANCER -> List.of(url(BALANCER_NUMBER - 1));
            case NAME -> List.of(members == 1 ? url(0) : URI.create("http://" + HOST + ":2379"));
        };
    }

    static URI url(int member) {
        return URI.create("http://" + NETWORK + (member + 1) + ":2379");
    }

    static InetAddress[] addressesOf(String host) throws UnknownHostException {
        if (host.equals(HOST)) {
            return new InetAddress[] {address(host, 1), address(host, 2), address(host, 3)};
        }
        if (host.startsWith(NETWORK)) {
            return new InetAddress[] {address(host, lastNumber(host))};
        }
        throw new UnknownHostException(host);
    }

    /** Returns the members that the request's endpoint routes to, in the order that a new connection tries them. */
    static List<Member> targets(HttpRequest request, List<Member> members, SeededRandom random) {
        String host = hostOf(request);
        if (host.equals(HOST)) {
            return members;
        }
        int number = host.startsWith(NETWORK) ? lastNumber(host) : 0;
        if (number == BALANCER_NUMBER) {
            List<Member> rotated = new ArrayList<>(members);
            Collections.rotate(rotated, random.below(members.size()));
            return List.copyOf(rotated);
        }
        return members.stream().filter(member -> member.index() == number - 1).toList();
    }

    static String hostOf(HttpRequest request) {
        return request.route()
                .address()
                .map(InetAddress::getHostAddress)
                .orElse(request.uri().getHost());
    }

    static boolean isForBalancer(HttpRequest request) {
        return request.uri().getHost().equals(NETWORK + BALANCER_NUMBER);
    }

    private static int lastNumber(String address) {
        return Integer.parseInt(address.substring(NETWORK.length()));
    }

    private static InetAddress address(String host, int number) throws UnknownHostException {
        return InetAddress.getByAddress(host, new byte[] {(byte) 192, 0, 2, (byte) number});
    }
}
