package dev.pinwheel.etcd.transport.jdk.fuzz;

import java.util.Arrays;
import java.util.List;

/** Turns the input of the fuzzer into decisions. After its end, each decision is the first possibility. */
final class Choices {
    private final byte[] input;
    private int position;

    Choices(byte[] input) {
        this.input = input;
    }

    boolean hasMore() {
        return position < input.length;
    }

    /** Returns a number from 0 to just below a bound, which is at most 256. */
    int below(int bound) {
        return hasMore() ? (input[position++] & 0xff) % bound : 0;
    }

    boolean flag() {
        return below(2) == 1;
    }

    int of(int... values) {
        return values[below(values.length)];
    }

    <T> T of(List<T> values) {
        return values.get(below(values.size()));
    }

    byte[] bytes(int count) {
        byte[] bytes = Arrays.copyOfRange(input, position, position + count);
        position = Math.min(input.length, position + count);
        return bytes;
    }
}
