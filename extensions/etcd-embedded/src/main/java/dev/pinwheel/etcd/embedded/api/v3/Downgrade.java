package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tracks a cluster downgrade. Enabling one only changes the reported status. Thread-safe. */
public final class Downgrade {
    private static final int VALIDATE = 0;
    private static final int ENABLE = 1;
    private static final int CANCEL = 2;
    private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+)(\\.\\d+)?");

    private final EtcdVersion version;
    private String target = "";

    Downgrade(EtcdVersion version) {
        this.version = version;
    }

    /** Returns the {@code downgradeInfo} field of a Status response. */
    synchronized Content info() {
        String current = target;
        return message -> message.flag(1, !current.isEmpty()).text(2, current);
    }

    synchronized void execute(int action, String newTarget) {
        switch (action) {
            case VALIDATE -> validate(newTarget);
            case ENABLE -> {
                validate(newTarget);
                if (!target.isEmpty()) {
                    throw EtcdError.DOWNGRADE_IN_PROGRESS.exception();
                }
                target = newTarget;
            }
            case CANCEL -> {
                if (target.isEmpty() && !version.isAtLeast(EtcdVersion.V3_6)) {
                    throw EtcdError.NO_DOWNGRADE.exception();
                }
                target = "";
            }
            default -> throw EtcdError.UNKNOWN_METHOD.exception();
        }
    }

    /** Rejects any target other than the previous minor version. */
    private void validate(String newTarget) {
        Matcher parts = VERSION.matcher(newTarget);
        if (!parts.matches()) {
            throw EtcdError.WRONG_DOWNGRADE_VERSION_FORMAT.exception();
        }
        int minor = Integer.parseInt(version.minor().substring(2));
        if (!parts.group(1).equals("3") || !parts.group(2).equals(Integer.toString(minor - 1))) {
            throw EtcdError.INVALID_DOWNGRADE_VERSION.exception();
        }
    }
}
