package io.raftkv.ctl.feature.kv.transfer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.disk.TextFileReader;
import io.raftkv.util.Check;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Streams records from JSON or CSV text in constant memory. The format is detected from the first character. Revisions
 * in the input are informational and are not imported.
 */
interface ImportRecordReader {
    /** The remedy for input in any other format. */
    String EXPECTED_FORMAT = """
            import text with {"key":"a","value":"1"} for each key, or CSV that begins with key,value
            instead of a snapshot or backup, use etcdctl get --write-out=json, consul kv export or raftkvctl restore keys""";

    /**
     * Returns the next record, or {@code null} at the end.
     *
     * @throws CtlException naming the line that is not a valid record
     */
    TransferRecord next() throws IOException;

    /**
     * Returns warnings about input that cannot be imported or may be unintended. The list is complete once
     * {@link #next} has returned {@code null}.
     */
    default List<String> warnings() {
        return List.of();
    }

    /** @param name the file name used in messages */
    static ImportRecordReader of(String name, InputStream in, ImportFileOptions options) throws IOException {
        BoundedRecordText text = new BoundedRecordText(TextFileReader.reader(name, in));
        int linesBefore = 0;
        int first = ' ';
        while (first >= 0 && Character.isWhitespace(first)) {
            linesBefore += first == '\n' ? 1 : 0;
            text.mark(1);
            first = text.read();
        }
        Optional<SourceStoreKind> from = options.store().filter(store -> store != SourceStoreKind.RAFTKV);
        if (first < 0) {
            // Only RaftKV exports zero keys as an empty file.
            if (from.isPresent()) {
                throw CtlException.usage(
                        name + " is empty, so the export from " + from.get() + " probably failed",
                        from.get().exportAdvice());
            }
            return () -> null;
        }
        text.reset();
        if (first == '{' || first == '[') {
            return new JsonRecordReader(name, text, linesBefore, options);
        }
        if (from.isPresent()) {
            throw CtlException.usage(
                    name + " is not JSON, so it cannot be an export from " + from.get(),
                    from.get().exportAdvice());
        }
        if (!options.leased().equals(KeyTtl.PERMANENT)) {
            throw CtlException.usage(
                    "--lease-ttl applies only to etcd and Consul exports, and " + name + " is not JSON",
                    "in CSV, set TTLs with a " + KeyRecord.TTL + " column");
        }
        options.checkLineFormat(name);
        return new CsvRecordReader(name, text, linesBefore);
    }

    static TransferRecord toTransferRecord(KeyRecord item, String origin) {
        Check.argument(item.key().length > 0, "the key is empty");
        return new TransferRecord(item.key(), item.value(), item.life().ttl(), item.flags(), origin);
    }

    static CtlException invalidInput(String origin, String problem, Exception cause) {
        return new CtlException(
                ExitCode.USAGE, origin + ": " + problem, "correct the line, and repeat the command", cause);
    }

    /**
     * Reads JSON objects in any layout: one per line as written by {@code kv export}, across several lines, in an
     * array, or in an etcd response such as {@code {"header":…,"kvs":[…],"count":2}}.
     */
    final class JsonRecordReader implements ImportRecordReader {
        private static final ObjectReader TREE =
                Json.mapper().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

        private static final Set<String> ETCD_RESPONSE_FIELDS = Set.of("header", "count", "more");

        private final String name;
        private final BoundedRecordText text;
        private final JsonParser json;
        private final int linesBefore;
        private final ImportFileOptions options;
        private final ExportDecoder records;
        private boolean inArray;
        private boolean inEtcdResponse;
        private long etcdRecordCount;
        private ObjectNode fieldsBeforeRecords;

        private JsonRecordReader(String name, BoundedRecordText text, int linesBefore, ImportFileOptions options)
                throws IOException {
            this.name = name;
            this.text = text;
            this.json = Json.mapper().getFactory().createParser(text).disable(JsonParser.Feature.AUTO_CLOSE_SOURCE);
            this.linesBefore = linesBefore;
            this.options = options;
            this.records = new ExportDecoder(name, options);
        }

        @Override
        public TransferRecord next() throws IOException {
            int line = 0;
            String origin = name;
            try {
                while (true) {
                    JsonNode node = null;
                    line = 0;
                    text.startRecord();
                    JsonToken token = json.nextToken();
                    if (token == null) {
                        if (json.getParsingContext().getEntryCount() > 1) {
                            options.checkLineFormat(name);
                        }
                        records.finish();
                        return null;
                    }
                    if (token == JsonToken.END_ARRAY && inEtcdResponse) {
                        inEtcdResponse = false;
                        records.endEtcdResponse(fieldsBeforeRecords.setAll(fields()), etcdRecordCount);
                    } else if (token == (inArray ? JsonToken.END_ARRAY : JsonToken.START_ARRAY)) {
                        inArray = !inArray;
                    } else {
                        line = linesBefore + json.currentTokenLocation().getLineNr();
                        node = token != JsonToken.START_OBJECT
                                ? flatValue()
                                : inEtcdResponse ? fields() : readRecordOrEtcdHeader();
                    }
                    if (node == null) {
                        continue;
                    }
                    if (!inArray && !inEtcdResponse) {
                        options.checkLineFormat(name);
                    }
                    // An etcd response has all of its records on one line.
                    origin = inEtcdResponse ? name + ": kvs[" + etcdRecordCount + "]" : name + ":" + line;
                    etcdRecordCount++;
                    Optional<KeyRecord> item = records.read(node, inEtcdResponse);
                    if (item.isPresent()) {
                        return toTransferRecord(item.get(), origin);
                    }
                }
            } catch (StreamConstraintsException e) {
                throw BoundedRecordText.tooLarge(
                        name + ":" + (linesBefore + json.currentLocation().getLineNr()), e);
            } catch (JsonProcessingException e) {
                throw notJson(e, line);
            } catch (IllegalArgumentException e) {
                throw invalidInput(origin, e.getMessage(), e);
            }
        }

        /** @return {@code null} for an etcd response, whose records, if any, follow */
        private JsonNode readRecordOrEtcdHeader() throws IOException {
            ObjectNode fields = fields();
            fieldsBeforeRecords = fields;
            boolean isEmptyResponse = fields.has("header") && hasOnlyResponseFields(fields);
            return inEtcdResponse || isEmptyResponse ? null : fields;
        }

        private static boolean hasOnlyResponseFields(ObjectNode fields) {
            return fields.properties().stream().allMatch(field -> ETCD_RESPONSE_FIELDS.contains(field.getKey()));
        }

        /** Reads fields up to the end of the object or the start of an etcd response's records. */
        private ObjectNode fields() throws IOException {
            ObjectNode fields = Json.mapper().createObjectNode();
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String field = json.currentName();
                if (json.nextToken() == JsonToken.START_ARRAY
                        && field.equals("kvs")
                        && !inEtcdResponse
                        && !normalized(fields).has("key")
                        && !normalized(fields).has("value")) {
                    inEtcdResponse = true;
                    etcdRecordCount = 0;
                    break;
                }
                fields.set(field, flatValue());
                BoundedRecordText.require(fields.size() <= BoundedRecordText.FIELDS_MAX);
            }
            return normalized(fields);
        }

        /** Reads a value without the content of an array or object, which no field needs and which can be huge as a tree. */
        private JsonNode flatValue() throws IOException {
            if (json.currentToken().isScalarValue()) {
                return TREE.readTree(json);
            }
            json.skipChildren();
            return Json.mapper().createArrayNode();
        }

        /** Normalizes field names, which Consul's HTTP API and PowerShell capitalize. */
        private static ObjectNode normalized(ObjectNode fields) {
            ObjectNode normalized = Json.mapper().createObjectNode();
            fields.fields().forEachRemaining(field -> {
                String name = ExportDecoder.fieldName(field.getKey());
                normalized.set(name, fields.has(name) ? fields.get(name) : field.getValue());
            });
            return normalized;
        }

        @Override
        public List<String> warnings() {
            return records.warnings();
        }

        /** @param startLine the line on which the record begins, or 0 if the error is between records */
        private CtlException notJson(JsonProcessingException problem, int startLine) {
            int line = linesBefore + problem.getLocation().getLineNr();
            // Jackson has no dedicated exception for an end of input after a comma.
            if (problem instanceof JsonEOFException
                    || problem.getOriginalMessage().startsWith("Unexpected end-of-input")) {
                String missing =
                        startLine == 0 ? "the end of the array is missing" : "the end of this record is missing";
                return new CtlException(
                        ExitCode.USAGE,
                        name + ":" + (startLine == 0 ? line : startLine) + ": not JSON: " + missing,
                        "the file may be incomplete; recreate or correct it, and repeat the command",
                        problem);
            }
            String where = startLine > 0 && startLine < line ? ", in the record that begins on line " + startLine : "";
            return invalidInput(name + ":" + line, "not JSON: " + problem.getOriginalMessage() + where, problem);
        }
    }
}
