package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;

/** Streams an election's leader changes to a client until the client ends the call. */
final class Observer {
    private final Call call;
    private final V3Member member;
    private final GuardedStore store;
    private final Bytes name;
    private final Recipe recipe;

    Observer(Call call, V3Member member, GuardedStore store, Bytes name) {
        this.call = call;
        this.member = member;
        this.store = store;
        this.name = name;
        this.recipe = new Recipe(call, member, store);
    }

    void start() {
        LeaderCheck.start(call, member);
        readLeader();
    }

    private void readLeader() {
        try {
            call.await(
                    store.execute(call, Recipe.oldest(name)),
                    applied -> {
                        long revision = applied.result().revision();
                        if (applied.result().keyValues().isEmpty()) {
                            awaitLeader(revision);
                        } else {
                            follow(revision, applied.result().keyValues().get(0));
                        }
                    },
                    _ -> call.end());
        } catch (RequestException | RuntimeException refused) {
            call.end(); // Like etcd, end the stream without an error.
        }
    }

    private void awaitLeader(long revision) {
        recipe.watch(Recipe.queueFrom(name, revision), (_, event) -> {
            if (!event.isDeletion()) {
                follow(event.keyValue().modRevision(), event.keyValue());
            }
            return event.isDeletion();
        });
    }

    private void follow(long revision, KeyValue leader) {
        send(revision, leader);
        recipe.watch(Recipe.from(leader.key(), Bytes.EMPTY, revision + 1), (message, event) -> {
            if (event.isDeletion()) {
                readLeader();
            } else {
                send(message.revision(), event.keyValue());
            }
            return !event.isDeletion();
        });
    }

    private void send(long revision, KeyValue leader) {
        call.send(response -> response.message(1, member.header(revision)).message(2, KvResponses.keyValue(leader)));
    }
}
