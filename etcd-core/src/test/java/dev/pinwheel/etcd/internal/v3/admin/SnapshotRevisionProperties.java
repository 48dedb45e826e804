package dev.pinwheel.etcd.internal.v3.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Checks that a damaged snapshot causes no exception, and no more reads than {@link CountedContent} allows. */
class SnapshotRevisionProperties {
    private static final List<byte[]> SNAPSHOTS = Stream.of("3.4", "3.5", "3.6", "3.7")
            .flatMap(version ->
                    Stream.of("empty", "deleted", "compacted", "deep").map(state -> Snapshots.real(version, state)))
            .toList();

    private static final int[] EXTREMES = {0, 1, 0x7f, 0x80, 0xff};

    @Property
    void changedBytes_areReadWithinBounds(@ForAll Random random) throws IOException {
        byte[] file = SNAPSHOTS.get(random.nextInt(SNAPSHOTS.size())).clone();
        CountedContent content = new CountedContent(file);
        content.revision();
        for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
            // Most of a file is never read, so damage only the bytes that are.
            List<Integer> used = content.bytesRead();
            int start = used.get(random.nextInt(used.size()));
            int value = random.nextBoolean() ? random.nextInt() : EXTREMES[random.nextInt(EXTREMES.length)];
            Arrays.fill(file, start, Math.min(file.length, start + 1 + random.nextInt(8)), (byte) value);

            content = new CountedContent(file);
            assertThat(content.revision().orElse(0)).isNotNegative();
        }
    }

    @Property
    void truncatedFile_neverHasAnotherRevision(@ForAll Random random) throws IOException {
        byte[] file = SNAPSHOTS.get(random.nextInt(SNAPSHOTS.size()));
        CountedContent whole = new CountedContent(file);
        long revision = whole.revision().orElseThrow();
        int length = whole.bytesRead().get(random.nextInt(whole.bytesRead().size())) + random.nextInt(100);

        assertThat(new CountedContent(Arrays.copyOf(file, length)).revision().orElse(0))
                .isIn(0L, revision);
    }
}
