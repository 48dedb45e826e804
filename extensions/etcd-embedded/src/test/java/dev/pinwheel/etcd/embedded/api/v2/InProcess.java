package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.SettableClock;
import dev.pinwheel.etcd.embedded.api.v2.auth.Accounts;
import dev.pinwheel.etcd.embedded.cluster.Replication;
import dev.pinwheel.etcd.embedded.cluster.Scheduler;
import dev.pinwheel.etcd.embedded.cluster.Timeouts;
import dev.pinwheel.etcd.embedded.cluster.members.Member;
import dev.pinwheel.etcd.embedded.cluster.members.Membership;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Calls a cluster's v2 API directly, without sockets. Several helpers return the response as a string that contains the
 * status and body.
 */
final class InProcess {
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

    final SettableClock clock = new SettableClock();
    private final List<Long> removed = new ArrayList<>();
    private final List<Runnable> scheduledTasks = new ArrayList<>();
    private final List<V2Api> apis;

    InProcess() {
        this(1);
    }

    InProcess(int members) {
        List<Member> founders =
                IntStream.range(0, members).mapToObj(InProcess::founder).toList();
        Timeouts timeouts = new Timeouts(REQUEST_TIMEOUT, Duration.ofNanos(1), Duration.ZERO);
        Scheduler scheduler = (_, task) -> scheduledTasks.add(task);
        Membership membership = new Membership(founders);
        Replication replication = new Replication(membership, clock, timeouts, scheduler, EtcdVersion.V3_4);
        V2Cluster cluster = new V2Cluster(
                0xabc, membership, new Accounts(), replication, timeouts.request(), clock, EtcdVersion.V3_4, true);
        this.apis = founders.stream()
                .map(founder -> new V2Api(cluster, founder, removed::add))
                .toList();
    }

    private static Member founder(int index) {
        List<String> urls = List.of("http://127.0.0.1:" + (index + 1));
        return new Member(0x1f + index, "m" + (index + 1), urls, urls);
    }

    /** Runs the scheduled tasks, as if the election timeout had elapsed. */
    void passElectionTimeout() {
        List<Runnable> due = List.copyOf(scheduledTasks);
        scheduledTasks.clear();
        due.forEach(Runnable::run);
    }

    /** Returns the IDs of the members that were removed through the API. */
    List<Long> removed() {
        return removed;
    }

    /** Sends a keys request written as a method, a key and an optional form body, such as {@code PUT /a value=x}. */
    String keys(String line) {
        String[] words = line.split(" ", 3);
        return show(send(words[0], "/v2/keys" + words[1], words.length > 2 ? words[2] : ""));
    }

    FullResponse send(String method, String target, String form) {
        Optional<String> formType = Optional.of("application/x-www-form-urlencoded");
        return answer(new Request(method, target, formType, Optional.empty(), new Bytes(form)));
    }

    FullResponse send(String method, String target) {
        return send(method, target, "");
    }

    /** Sends a request to the first member. If the request would block, returns its timeout response immediately. */
    FullResponse answer(Request request) {
        return answer(0, request);
    }

    private FullResponse answer(int member, Request request) {
        Response answer = apis.get(member).answer(request);
        return (FullResponse) (answer instanceof PendingResponse pending ? pending.onTimeout() : answer);
    }

    /** Sends a GET request to the member with the given zero-based index. */
    FullResponse askMember(int member, String target) {
        return answer(member, new Request("GET", target, Optional.empty(), Optional.empty(), Bytes.EMPTY));
    }

    /** Sends a JSON request. Pass the credentials as {@code user:password}, or an empty string for a guest. */
    String json(String line, String body, String credentials) {
        String[] words = line.split(" ", 2);
        Optional<String> authorization = Optional.of(credentials)
                .filter(text -> !text.isEmpty())
                .map(text -> "Basic " + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
        return show(answer(
                new Request(words[0], words[1], Optional.of("application/json"), authorization, Bytes.utf8(body))));
    }

    long index() {
        return Long.parseLong(header(send("GET", "/v2/keys/"), "X-Etcd-Index").orElseThrow());
    }

    /** Starts a watch with {@code wait=true} and the given query parameters. */
    EventStream watch(String key, String parameters) {
        String target = "/v2/keys" + key + "?wait=true&" + parameters;
        return (EventStream)
                apis.get(0).answer(new Request("GET", target, Optional.empty(), Optional.empty(), Bytes.EMPTY));
    }

    static String show(FullResponse response) {
        return response.status() + " " + response.body().stripTrailing();
    }

    static Optional<String> header(Response.Ready response, String name) {
        return response.headers().first(name);
    }
}
