package dev.pinwheel.etcd.tck.neighbour;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.SplittableRandom;

/** Creates random bodies seeded by their length, to expose lost, repeated or misrouted bytes. */
final class RandomBodies {
    private RandomBodies() {}

    /** Returns a body with one character for each byte. */
    static String of(int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(length).nextBytes(bytes);
        return new String(bytes, ISO_8859_1);
    }
}
