package io.grape.model.legacy;

import io.grape.codecs.FeatureVersion;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Reads the form {@code [version, content]}, in which release 0.5.0 logged a catalog change that 0.4.0 had to reject. */
public final class VersionedJson {
    private static final Pattern VERSION_PREFIX = Pattern.compile("\\s*\\[\\s*(\\d{1,9})\\s*,");

    private VersionedJson() {}

    /** Returns the version of JSON in that form, or else the baseline, without parsing the content. */
    public static int declaredVersion(String json) {
        Matcher prefix = VERSION_PREFIX.matcher(json);
        return prefix.lookingAt() ? Integer.parseInt(prefix.group(1)) : FeatureVersion.BASELINE;
    }

    /** Returns the content of JSON that may have that form, given as text and as its tree. */
    public static JsonNode content(String json, JsonNode tree) {
        return declaredVersion(json) > FeatureVersion.BASELINE ? tree.path(1) : tree;
    }
}
