package io.grape.durability.checkpoint;

import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A durable checkpoint, as used by the Raft pipeline and snapshot streams.
 *
 * @param manifest contents of the checkpoint
 * @param manifestBytes encoded length of the manifest; the rarely needed encoding itself is not retained
 * @param membership group membership at the checkpoint index
 */
public record Checkpoint(CheckpointManifest manifest, int manifestBytes, Membership membership) {
    /** Creates a checkpoint from a manifest by decoding its membership. */
    public static Checkpoint of(CheckpointManifest manifest) {
        UnsafeBuffer encoded = new UnsafeBuffer(manifest.membership());
        Membership membership = ConfigurationCodec.decode(encoded, 0, encoded.capacity());
        if (membership == null) {
            throw new IllegalArgumentException("cannot decode the membership in checkpoint " + manifest.index());
        }
        return new Checkpoint(manifest, manifest.encode().length, membership);
    }

    /** Returns the last log index included in the checkpoint. */
    public long index() {
        return manifest.index();
    }
}
