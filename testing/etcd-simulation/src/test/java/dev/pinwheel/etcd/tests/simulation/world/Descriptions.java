package dev.pinwheel.etcd.tests.simulation.world;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Compaction;
import dev.pinwheel.etcd.embedded.state.v3.DeleteRange;
import dev.pinwheel.etcd.embedded.state.v3.Event;
import dev.pinwheel.etcd.embedded.state.v3.Hash;
import dev.pinwheel.etcd.embedded.state.v3.LeaseGrant;
import dev.pinwheel.etcd.embedded.state.v3.LeaseRevocation;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.Snapshot;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import dev.pinwheel.etcd.embedded.state.v3.Transaction;
import dev.pinwheel.etcd.embedded.state.v3.WatchMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import java.util.List;
import java.util.function.Function;

/** Describes messages in a few words, for the trace. */
final class Descriptions {
    private static final int MAX_ITEMS = 6;

    private Descriptions() {}

    static String of(Request request) {
        ProtoMessage message = request.message();
        return switch (request.method()) {
            case "Watch/Watch" ->
                switch (message.oneOf(1, 3)) {
                    case 1 ->
                        "create " + message.message(1).number(7) + " "
                                + range(
                                        message.message(1).bytes(1),
                                        message.message(1).bytes(2)) + " from "
                                + message.message(1).number(3);
                    case 2 -> "cancel " + message.message(2).number(1);
                    default -> "progress";
                };
            case "Lease/LeaseKeepAlive", "Lease/LeaseTimeToLive" -> Long.toHexString(message.number(1));
            default -> request.operation().map(Descriptions::of).orElse("");
        };
    }

    static String of(StoreRequest<?> operation) {
        return switch (operation) {
            case Put put ->
                "put " + text(put.key()) + "=" + text(put.value())
                        + (put.lease() == 0 ? "" : " lease " + Long.toHexString(put.lease()));
            case Range range ->
                "get " + range(range.key(), range.rangeEnd())
                        + (range.revision() > 0 ? " at revision " + range.revision() : "");
            case DeleteRange deletion -> "delete " + range(deletion.key(), deletion.rangeEnd());
            case Transaction txn ->
                "if "
                        + list(
                                txn.comparisons(),
                                one -> one.target() + " " + text(one.key()) + " " + one.relation() + " " + one.number())
                        + " then " + list(txn.success(), Descriptions::of) + " else "
                        + list(txn.failure(), Descriptions::of);
            case LeaseGrant grant -> "grant " + Long.toHexString(grant.id()) + " for " + grant.ttl() + " s";
            case LeaseRevocation revocation -> "revoke " + Long.toHexString(revocation.id());
            case Compaction _, Hash _, Snapshot _ -> operation.toString();
        };
    }

    static String of(Commit commit) {
        String cause = switch (commit.cause()) {
            case Cause.Client client -> "#" + client.request().number();
            case Cause.Expiry _ -> "expiry: " + of(commit.operation());
            case Cause.Others _ -> "others: " + of(commit.operation());
        };
        return cause
                + (commit.result().isEmpty()
                        ? ", refused"
                        : ", revision " + commit.revision() + " " + of(commit.changes()));
    }

    static String of(WatchMessage message) {
        String kind = (message.isCreated() ? "created " : "")
                + (message.isCanceled() ? "canceled " : "")
                + (message.compactRevision() > 0 ? "by compaction at " + message.compactRevision() : "")
                + (message.isFragment() ? "fragment " : "")
                + (message.events().isEmpty() ? "" : of(message.events()));
        return "watch " + message.watchId() + " at revision " + message.revision() + " "
                + (kind.isEmpty() ? "progress" : kind.strip());
    }

    private static String of(List<Event> events) {
        return list(
                events,
                event -> (event.isDeletion() ? "-" : "+")
                        + text(event.keyValue().key()) + "@" + event.keyValue().modRevision());
    }

    private static <T> String list(List<T> items, Function<T, String> describe) {
        return items.stream().limit(MAX_ITEMS).map(describe).toList() + (items.size() > MAX_ITEMS ? "..." : "");
    }

    private static String range(Bytes key, Bytes end) {
        return text(key) + (end.isEmpty() ? "" : ".." + text(end));
    }

    private static String text(Bytes bytes) {
        StringBuilder text = new StringBuilder();
        bytes.octets().chars().limit(60).forEach(octet -> text.append(octet < ' ' || octet > '~' ? '?' : (char) octet));
        return text.toString();
    }
}
