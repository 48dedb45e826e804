package dev.pinwheel.etcd.migrate.command;

import dev.pinwheel.etcd.migrate.Comparison;
import dev.pinwheel.etcd.migrate.Deletion;
import dev.pinwheel.etcd.migrate.Progress;
import dev.pinwheel.etcd.migrate.internal.Text;
import java.io.PrintStream;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Prints progress and results as plain text or JSON. Prints key names, but never values. */
final class Output {
    private static final int FIRST_NAMES = 10;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final JsonFactory JSON = new JsonFactory();

    /** A list of key names. {@code shown} formats each name for plain-text output. */
    private record Names(String field, String heading, List<String> all, UnaryOperator<String> shown) {
        Names(String field, String heading, List<String> all) {
            this(field, heading, all, Text::escaped);
        }

        /** Shows the names URL-encoded, so that the user can paste them into a curl command to delete them. */
        static Names forUrl(String field, String heading, List<String> all) {
            return new Names(field, heading, all, Text::urlPath);
        }
    }

    private final PrintStream out;
    private final PrintStream err;
    private final boolean isJson;
    private final long start = System.nanoTime();
    private long lastTime = start;
    private long lastKeys;
    private String lastLine = "";

    Output(PrintStream out, PrintStream err, boolean isJson) {
        this.out = out;
        this.err = err;
        this.isJson = isJson;
    }

    void progress(Progress now) {
        String phase = now.problem().isPresent() ? "waiting" : now.isFollowing() ? "following" : "copying";
        long rate = rate(now.keysCopied() + now.keysDeleted());
        String problem = problemOf(now).map(text -> "\n" + shorten(text)).orElse("");
        print(
                "progress",
                phase + ": " + now + ", " + rate + " keys/s" + problem,
                json -> counts(json.writeStringProperty("phase", phase), now, rate));
    }

    void summary(Progress last) {
        long rate = Math.round((last.keysCopied() + last.keysDeleted()) / Math.max(seconds(), 0.1));
        print(
                "summary",
                "stopped after " + seconds() + " s: " + last + ", " + rate + " keys/s",
                json -> counts(json, last, rate));
    }

    void comparison(Comparison result) {
        print(
                "comparison",
                result.toString(),
                json -> json.writeBooleanProperty("equal", result.isEqual())
                        .writeNumberProperty("keysCompared", result.keysCompared()),
                new Names("missing", "missing in v3", result.missing()),
                new Names("different", "different in v3", result.different()),
                new Names("extra", "only in v3", result.extra()),
                new Names("unreadable", "not copied, because v2 cannot send binary data", result.unreadable()),
                new Names("withTtl", "note: keys left out because they have a TTL", result.withTtl()),
                new Names(
                        "emptyDirectories",
                        "note: empty directories, which v3 does not support",
                        result.emptyDirectories()),
                new Names("hiddenNotFound", "note: hidden paths not found in v2", result.hiddenNotFound()));
        if (isJson) {
            return;
        }
        if (result.withTtl().stream().anyMatch(Set.copyOf(result.missing())::contains)) {
            out.println(
                    "note: keys with a TTL count as missing. Restart the copy with --ttl, or verify with --skip-ttl");
        }
        out.println("note: etcd does not list hidden keys (_name), so only those passed to --hidden were compared");
    }

    void deleting(long keys) {
        if (System.nanoTime() - lastTime >= SECOND) {
            long rate = rate(keys);
            print(
                    "progress",
                    "deleting: " + keys + " keys deleted, " + rate + " keys/s",
                    json -> json.writeStringProperty("phase", "deleting")
                            .writeNumberProperty("keysDeleted", keys)
                            .writeNumberProperty("keysPerSecond", rate));
        }
    }

    void deletion(Deletion result) {
        print(
                "deletion",
                result.toString(),
                json -> json.writeBooleanProperty("complete", result.isComplete())
                        .writeNumberProperty("keysDeleted", result.keysDeleted()),
                Names.forUrl("withHiddenKeys", "directories with hidden keys", result.withHiddenKeys()),
                Names.forUrl("withTtl", "with a TTL", result.withTtl()),
                Names.forUrl("writtenLater", "written after --verify", result.writtenLater()),
                Names.forUrl("unreadable", "with binary data or too long a name", result.unreadable()));
    }

    void upgrade(UpgradeCheck result) {
        String ttl = result.hasKeysWithTtl() ? "some keys have a TTL (they may be hidden)" : "no key has a TTL";
        print(
                "upgrade",
                (result.isReady() ? "ready" : "not ready") + " for etcd 3.6: "
                        + result.left().size() + " paths in /, and " + ttl,
                json -> json.writeBooleanProperty("ready", result.isReady())
                        .writeBooleanProperty("hasKeysWithTtl", result.hasKeysWithTtl()),
                Names.forUrl("left", "left in v2", result.left()));
        if (!isJson) {
            out.println("note: this check cannot detect hidden keys in / (_name) that have no TTL, and etcd"
                    + " 3.6 cannot read them");
        }
    }

    void warning(String message) {
        err.println("warning: " + message);
    }

    void error(String failure) {
        String message = OptionNames.inPlaceOfMethods(failure);
        err.println(shorten(message));
        if (isJson) {
            print("error", message, json -> json.writeStringProperty("message", message));
        }
    }

    private static Optional<String> problemOf(Progress now) {
        return now.problem().map(OptionNames::inPlaceOfMethods);
    }

    private static void counts(JsonGenerator json, Progress now, long rate) {
        json.writeNumberProperty("keysCopied", now.keysCopied())
                .writeNumberProperty("keysDeleted", now.keysDeleted())
                .writeNumberProperty("keysLeftOut", now.keysLeftOut())
                .writeNumberProperty("changesBehind", now.changesBehind())
                .writeNumberProperty("keysPerSecond", rate)
                .writeNumberProperty("snapshots", now.snapshots());
        problemOf(now).ifPresent(problem -> json.writeStringProperty("problem", problem));
    }

    private void print(String event, String line, Consumer<JsonGenerator> fields, Names... lists) {
        if (isJson) {
            StringWriter text = new StringWriter();
            try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
                json.writeStartObject().writeStringProperty("event", event).writeNumberProperty("seconds", seconds());
                fields.accept(json);
                for (Names names : lists) {
                    json.writeArrayPropertyStart(names.field());
                    names.all().forEach(json::writeString);
                    json.writeEndArray();
                }
                json.writeEndObject();
            }
            out.println(Text.printableJson(text.toString()));
        } else if (!line.equals(lastLine)) {
            lastLine = line;
            out.println(line);
            Stream.of(lists).filter(names -> !names.all().isEmpty()).forEach(this::printFirst);
        }
    }

    private void printFirst(Names names) {
        out.println(names.heading() + ": " + names.all().size());
        names.all().stream()
                .limit(FIRST_NAMES)
                .forEach(name -> out.println("  " + names.shown().apply(name)));
        if (names.all().size() > FIRST_NAMES) {
            out.println("  ... use --json for the full list");
        }
    }

    /** The client's messages list all keys of a transaction, so this cuts the middle out of long lines. */
    private static String shorten(String message) {
        return message.lines()
                .map(line -> Text.printable(line).replaceFirst("^(.{200}).{5,}(.{400})$", "$1 ... $2"))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the keys per second since the last call. */
    private long rate(long keys) {
        long now = System.nanoTime();
        long rate = (keys - lastKeys) * SECOND / Math.max(1, now - lastTime);
        lastKeys = keys;
        lastTime = now;
        return rate;
    }

    private double seconds() {
        return Math.round(10.0 * (System.nanoTime() - start) / SECOND) / 10.0;
    }
}
