package io.grape.gateway.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** One call of {@code exchanges.txt}, which describes its own format. */
record Exchange(Rpc rpc, Message request, String expected) {
    static List<Exchange> load(String collection) throws IOException {
        try (InputStream in = Exchange.class.getResourceAsStream("exchanges.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .replace("$", collection)
                    .replace("\n ", " ")
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> parse(line, collection))
                    .toList();
        }
    }

    private static Exchange parse(String line, String collection) {
        String[] sides = line.split("=>", -1);
        String[] call = sides[0].split(" ", 2);
        Rpc rpc = TextClient.rpc(call[0]);
        Message request = TextClient.parse(rpc, call[1]);
        FieldDescriptor name = request.getDescriptorForType().findFieldByName("collection_name");
        if (name != null && request.getField(name).equals("")) {
            request = request.toBuilder().setField(name, collection).build();
        }
        return new Exchange(rpc, request, sides[1].strip());
    }

    @Override
    public String toString() {
        return rpc.name() + " " + TextFormat.shortDebugString(request);
    }
}
