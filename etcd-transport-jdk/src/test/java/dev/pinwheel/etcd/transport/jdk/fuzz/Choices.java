package dev.pinwheel.etcd.transport.jdk.fuzz;

import java.util.Arrays;
import java.util.List;

/** Turns the fuzzer's input into choices. Once the input runs out, every choice picks the first option. */
final class Choices {
    private final byte[] input;
    private int position;

    Choices(byte[] input) {
        this.input = input;
    }

    boolean hasMore() {
        return position < input.length;
    }

    /** Returns a number from 0 (inclusive) to {@code bound} (exclusive). The bound must not exceed 256. */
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
