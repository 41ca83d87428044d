package io.grape.backup;

import io.grape.backup.legacy.OldManifests;
import io.grape.client.RowTransfer;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.json.CatalogCodec;
import io.grape.model.json.Input;
import io.grape.model.json.Trees;
import io.grape.model.log.LogDecoder;
import io.grape.model.schema.SchemaInvariants;
import io.grape.platform.Checksums;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Encodes a manifest as a line with the format version and a checksum, followed by JSON. See docs/design/durability.md#backup-format. */
final class ManifestCodec {
    private static final String VERSION = "2";

    private static final List<String> READABLE_VERSIONS = List.of(OldManifests.FORMAT_WITHOUT_KEYS, VERSION);

    private static final Pattern FILE = Pattern.compile("grape-backup (\\d+) ([0-9a-f]{8})\n(.*)", Pattern.DOTALL);

    private ManifestCodec() {}

    static long checksum(byte[] bytes) {
        return Integer.toUnsignedLong(Checksums.of(bytes));
    }

    static byte[] encode(Manifest manifest) {
        String json = Trees.toJson(
                        Trees.object("collections", Trees.array(manifest.collections(), ManifestCodec::encodeEntry))
                                .put("cluster", manifest.clusterUid())
                                .put("oneInstant", manifest.isOneInstant()))
                + "\n";
        return ("grape-backup " + VERSION + " " + hexChecksum(json) + "\n" + json).getBytes(StandardCharsets.UTF_8);
    }

    static Manifest decode(String id, byte[] bytes) {
        Matcher file = FILE.matcher(new String(bytes, StandardCharsets.UTF_8));
        if (file.matches() && !READABLE_VERSIONS.contains(file.group(1))) {
            throw new GrapeException(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    "backup " + id + " has format " + file.group(1) + ", but this version reads formats up to "
                            + VERSION + "; upgrade Grape");
        }
        if (!file.matches() || !file.group(2).equals(hexChecksum(file.group(3)))) {
            throw BackupRepository.corrupt("the manifest of backup " + id + " fails its checksum");
        }
        // The parser for requests limits the size of a document.
        Input json = Input.of(JsonMapper.shared().readTree(file.group(3)));
        return new Manifest(
                id,
                json.get("cluster").or(BackupInfo.UNKNOWN_CLUSTER, Input::string),
                OldManifests.isOneInstant(json),
                json.get("collections").list(ManifestCodec::entry));
    }

    private static String hexChecksum(String json) {
        return "%08x".formatted(checksum(json.getBytes(StandardCharsets.UTF_8)));
    }

    private static JsonNode encodeEntry(Manifest.Entry entry) {
        return Trees.object()
                .put(
                        "definition",
                        new String(CatalogCodec.encodeDefinition(entry.definition()), StandardCharsets.UTF_8))
                .set("ranges", Trees.array(entry.ranges(), ManifestCodec::encodeRange));
    }

    private static JsonNode encodeRange(Manifest.Range range) {
        return Trees.object()
                .put("untilHigh", range.until().high())
                .put("untilLow", range.until().low())
                .put("rows", range.digest().rows())
                .put("keys", range.keys())
                .put("digest", range.digest().sum())
                .set("chunks", Trees.array(range.chunks(), ManifestCodec::encodeChunk));
    }

    private static JsonNode encodeChunk(Manifest.Chunk chunk) {
        return Trees.object()
                .put("key", chunk.key())
                .put("bytes", chunk.bytes())
                .put("crc32c", chunk.checksum());
    }

    private static Manifest.Entry entry(Input in) {
        return new Manifest.Entry(
                SchemaInvariants.check(
                        LogDecoder.definition(in.get("definition").string().getBytes(StandardCharsets.UTF_8))),
                in.get("ranges").list(ManifestCodec::range));
    }

    private static Manifest.Range range(Input in) {
        return new Manifest.Range(
                new PointId(in.get("untilHigh").integer(), in.get("untilLow").integer()),
                new RowTransfer.Digest(in.get("rows").count(), in.get("digest").integer()),
                OldManifests.keys(in),
                in.get("chunks").list(ManifestCodec::chunk));
    }

    private static Manifest.Chunk chunk(Input in) {
        return new Manifest.Chunk(
                in.get("key").string(),
                in.get("bytes").count(),
                in.get("crc32c").integer());
    }
}
