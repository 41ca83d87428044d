package io.grape.backup.legacy;

import io.grape.model.json.Input;

/** Reads the members that the manifests of earlier releases lack. */
public final class OldManifests {
    /** The format of release 0.2.0. It differs from format 2 only in having no shard keys. */
    public static final String FORMAT_WITHOUT_KEYS = "1";

    private OldManifests() {}

    /** Returns the number of shard keys in a range. */
    public static int keys(Input range) {
        return range.get("keys").or(0, Input::count);
    }

    /** Returns whether a backup shows one instant. Those of releases before 0.4.0 do not say so. */
    public static boolean isOneInstant(Input manifest) {
        return manifest.get("oneInstant").or(false, Input::bool);
    }
}
