package dev.pinwheel.etcd.tck.neighbour;

import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ArbitrarySupplier;
import net.jqwik.api.Combinators;

/** Generates neighbours. Their bodies have sizes around the limits of common buffers, frames and windows. */
public final class RandomNeighbours implements ArbitrarySupplier<List<Neighbour>> {

    @Override
    public Arbitrary<List<Neighbour>> get() {
        Arbitrary<Integer> sizes = Arbitraries.of(0, 1, 900, 8_193, 16_385, 20_000, 65_536, 200_000, 1_000_000);
        return Combinators.combine(Arbitraries.of(Neighbour.AbandonMode.class), sizes, sizes)
                .as(Neighbour::new)
                .list()
                .ofMinSize(6)
                .ofMaxSize(10)
                .withoutEdgeCases(); // Edge cases would waste the few samples on identical neighbours.
    }
}
