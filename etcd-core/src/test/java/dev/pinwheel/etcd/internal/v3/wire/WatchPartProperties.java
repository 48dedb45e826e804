package dev.pinwheel.etcd.internal.v3.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/** Tests how the client splits a large watch response into smaller parts while reading it. */
class WatchPartProperties {
    private static final int LIMIT = 1_000_000;

    /** With these sizes, the third event arrives when the buffer is half full and no part has been split off yet. */
    @Example // V1
    void changesThatNearlyFillTheLimit_areCut() throws MalformedMessageException {
        parts_haveTheChangesOfTheResponse(List.of(300_000, 299_999, 874, 464, 826, 8_569, 293_465, 138_433), 1_490);
    }

    @Example // V1
    void changesThatEachFitTheLimit_areCut() throws MalformedMessageException {
        parts_haveTheChangesOfTheResponse(List.of(999_000, 999_000, 10, 999_000), 16_384);
    }

    @Example // V2
    void changeAboveTheLimit_costsOnlyItsResponse() throws MalformedMessageException {
        byte[] large = FakeWatches.puts(7, "a", LIMIT, List.of(2L, 3L));
        byte[] small = FakeWatches.puts(8, "b", 1, List.of(4L));
        ByteBuffer stream = ByteBuffer.allocate(large.length + small.length + 2 * GrpcMessageReader.PREFIX_LENGTH);
        stream.put((byte) 0).putInt(large.length).put(large);
        stream.put((byte) 0).putInt(small.length).put(small);

        List<byte[]> messages = GrpcMessageReader.ofWatches(LIMIT).read(stream.flip());

        assertThat(messages).hasSize(2).endsWith(small);
        assertThat(WatchResponse.read(messages.get(0)).id()).isEqualTo(7);
        assertThat(WatchResponse.read(messages.get(0)).isTooLarge()).isTrue();
    }

    @Property(tries = 200) // V1
    void parts_haveTheChangesOfTheResponse(
            @ForAll @Size(min = 1, max = 12) List<@IntRange(max = 300_000) Integer> values,
            @ForAll @IntRange(min = 1_000, max = 65_536) int chunkSize)
            throws MalformedMessageException {
        ProtoWriter response =
                new ProtoWriter().message(1, new ProtoWriter().number(3, 99)).number(2, 7);
        for (int i = 0; i < values.size(); i++) {
            ProtoWriter entry =
                    new ProtoWriter().text(1, "a").number(3, i + 1).bytes(5, Bytes.of(new byte[values.get(i)]));
            response.message(11, new ProtoWriter().message(2, entry));
        }
        byte[] stream = response.toGrpcMessage();

        GrpcMessageReader reader = GrpcMessageReader.ofWatches(LIMIT);
        List<WatchResponse> parts = new ArrayList<>();
        for (int from = 0; from < stream.length; from += chunkSize) {
            ByteBuffer chunk = ByteBuffer.wrap(stream, from, Math.min(chunkSize, stream.length - from));
            for (byte[] part : reader.read(chunk)) {
                parts.add(WatchResponse.read(part));
            }
        }
        GrpcMessageReaderTest.requireEnd(reader);

        List<Long> revisions = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            WatchResponse part = parts.get(i);
            assertThat(part.id()).isEqualTo(7);
            assertThat(part.header().revision()).isEqualTo(99);
            assertThat(part.isFragment()).isEqualTo(i + 1 < parts.size());
            List<WatchedChange> changes = part.changes().read(Namespace.NONE, KeyRange.all());
            assertThat(changes).isNotEmpty();
            changes.forEach(change -> revisions.add(change.revision()));
        }
        assertThat(revisions)
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, values.size()).boxed().toList());
        long bytes = values.stream().mapToLong(Integer::longValue).sum();
        assertThat(parts.size()).isGreaterThanOrEqualTo((int) (bytes / LIMIT));
    }
}
