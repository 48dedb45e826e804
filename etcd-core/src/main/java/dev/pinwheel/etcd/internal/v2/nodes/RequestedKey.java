package dev.pinwheel.etcd.internal.v2.nodes;

import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.spi.ServerText;

/**
 * The key that a request asks for. Checks that a response is about this key, because a broken server or proxy can send
 * the response to another request.
 *
 * @param key the whole key as etcd writes it, without a slash at its end
 * @param match which keys the node of a response can have
 */
public record RequestedKey(String key, Match match) {

    /** Which keys the node of a response can have. */
    public enum Match {
        /** The key that was asked for. */
        SAME,
        /** A key below it, as in the response to a creation in order. */
        BELOW,
        /**
         * The key of an event. That is the watched key, a key below it, or a deleted directory above it. From its
         * history, a server also sends events of keys that merely start with the same characters.
         */
        EVENT
    }

    /** Checks the key of the node that a response is about. */
    public void requireNode(String found) throws UnreadableResponseException {
        boolean isAnswer = switch (match) {
            case SAME -> found.equals(key);
            case BELOW -> isBelow(found, key);
            case EVENT -> found.startsWith(key) || key.startsWith(found);
        };
        if (!isAnswer) {
            throw unexpected(found);
        }
    }

    /** Checks the key of a node in the listing of a directory. */
    void requireListed(String found) throws UnreadableResponseException {
        if (!isBelow(found, key)) {
            throw unexpected(found);
        }
    }

    /** Checks the cause of a refusal. For many errors it is the path at which etcd stopped. */
    void requireCause(String cause) throws UnreadableResponseException {
        if (cause.startsWith("/") && !cause.equals(key) && !isBelow(cause, key) && !isBelow(key, cause)) {
            throw unexpected(cause);
        }
    }

    private UnreadableResponseException unexpected(String found) {
        return new UnreadableResponseException("the key " + ServerText.printable(found) + " instead of "
                + ServerText.printable(key) + ", so this may be the response to another request");
    }

    /** Whether a key lies below a directory. */
    public static boolean isBelow(String key, String dir) {
        return dir.equals("/") ? key.length() > 1 : key.startsWith(dir) && key.startsWith("/", dir.length());
    }
}
