package dev.pinwheel.etcd.internal.v2.nodes;

import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.spi.ServerText;

/**
 * The key in a request. Checks that the response is for this key, because a broken server or proxy may return the
 * response to a different request.
 *
 * @param key the full key as etcd reports it, without a trailing slash
 * @param match how the key in the response must relate to {@code key}
 */
public record RequestedKey(String key, Match match) {

    /** How the key in a response must relate to the requested key. */
    public enum Match {
        /** The key that was asked for. */
        SAME,
        /** A descendant of the requested key, as in the response to {@code createInOrder}. */
        BELOW,
        /**
         * The key of a watch event: the watched key, a descendant, or a deleted ancestor. When replaying its history,
         * etcd also sends events for keys that merely share a string prefix.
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

    /** Checks an error's "cause" field, which often holds the path at which etcd's lookup stopped. */
    void requireCause(String cause) throws UnreadableResponseException {
        if (cause.startsWith("/") && !cause.equals(key) && !isBelow(cause, key) && !isBelow(key, cause)) {
            throw unexpected(cause);
        }
    }

    private UnreadableResponseException unexpected(String found) {
        return new UnreadableResponseException("the key " + ServerText.printable(found) + " instead of "
                + ServerText.printable(key) + ", so this may be the response to another request");
    }

    /** Returns whether {@code key} is a descendant of {@code dir}. */
    public static boolean isBelow(String key, String dir) {
        return dir.equals("/") ? key.length() > 1 : key.startsWith(dir) && key.startsWith("/", dir.length());
    }
}
