package io.grape.backup;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.net.URI;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Stores objects under a prefix of an S3 bucket, with the credentials that the AWS SDK finds in the environment. */
final class S3Store implements ObjectStore {
    private final String bucket;
    private final String prefix;
    private final S3Client s3;

    /**
     * @param path the bucket, optionally followed by a slash and a prefix
     * @param endpoint URL of an S3-compatible server, or null for AWS
     */
    S3Store(String path, @Nullable URI endpoint) {
        String[] parts = (path.replaceAll("/+$", "") + "/").split("/", 2);
        bucket = parts[0];
        prefix = parts[1];
        if (bucket.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "s3://" + path + " names no bucket; use s3://BUCKET/PREFIX");
        }
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .region(new AwsRegionProviderChain(
                                new SystemSettingsRegionProvider(),
                                new AwsProfileRegionProvider(),
                                () -> Region.US_EAST_1)
                        .getRegion())
                .crossRegionAccessEnabled(endpoint == null);
        if (endpoint != null) {
            if (endpoint.getHost() == null
                    || !String.valueOf(endpoint.getScheme()).matches("https?")) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        "S3 endpoint '" + endpoint + "' is not a URL; use the form https://HOST:PORT");
            }
            // Many compatible servers support neither virtual hosts nor trailing checksums.
            builder.endpointOverride(endpoint)
                    .forcePathStyle(true)
                    .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                    .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        }
        s3 = builder.build();
    }

    @Override
    public void put(String key, byte[] content) {
        try {
            s3.putObject(request -> request.bucket(bucket).key(prefix + key), RequestBody.fromBytes(content));
        } catch (SdkException ex) {
            throw failure("write", key, ex);
        }
    }

    @Override
    public byte @Nullable [] get(String key) {
        try {
            return s3.getObjectAsBytes(request -> request.bucket(bucket).key(prefix + key))
                    .asByteArrayUnsafe();
        } catch (NoSuchKeyException absent) {
            return null;
        } catch (SdkException ex) {
            throw failure("read", key, ex);
        }
    }

    @Override
    public Map<String, Long> list(String folder) {
        try {
            return s3
                    .listObjectsV2Paginator(request -> request.bucket(bucket).prefix(prefix + folder + "/"))
                    .contents()
                    .stream()
                    .collect(Collectors.toMap(object -> object.key().substring(prefix.length()), S3Object::size));
        } catch (SdkException ex) {
            throw failure("list", folder, ex);
        }
    }

    @Override
    public void delete(String key) {
        try {
            s3.deleteObject(request -> request.bucket(bucket).key(prefix + key));
        } catch (SdkException ex) {
            throw failure("delete", key, ex);
        }
    }

    @Override
    public boolean protectsContent() {
        return true;
    }

    @Override
    public void close() {
        s3.close();
    }

    private GrapeException failure(String action, String key, SdkException cause) {
        return new GrapeException(
                ErrorCode.IO_FAILURE,
                "cannot " + action + " s3://" + bucket + "/" + prefix + key + ": " + cause.getMessage()
                        + "; check the bucket, --s3-endpoint, and either AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
                        + " or AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE",
                cause);
    }
}
