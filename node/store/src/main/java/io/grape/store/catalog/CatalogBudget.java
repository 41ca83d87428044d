package io.grape.store.catalog;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import java.util.List;

/** The limits of the catalog that all scopes share. */
enum CatalogBudget {
    COLLECTIONS("collections (limits.max-collections); drop one"),
    BYTES("bytes of collection definitions; use less metadata, or drop a collection permanently"),
    VALUES("values in metadata, options, stop words and aliases; use fewer");

    private final String unitAndRemedy;

    CatalogBudget(String unitAndRemedy) {
        this.unitAndRemedy = unitAndRemedy;
    }

    long limit(int maxCollections) {
        return switch (this) {
            case COLLECTIONS -> maxCollections;

            case BYTES -> CatalogEditor.MAX_CATALOG_BYTES;
            case VALUES -> CatalogCost.MAX_VALUES;
        };
    }

    long usedBy(Principal scope, List<? extends CollectionDescriptor> collections) {
        return collections.stream()
                .filter(collection -> collection.isAccessibleTo(scope))
                .mapToLong(collection -> switch (this) {
                    case COLLECTIONS -> collection.definition().isDropped() ? 0 : 1;

                    case BYTES -> Integer.BYTES + collection.encodedDefinition().length;
                    case VALUES -> CatalogCost.countedValues(collection.definition());
                })
                .sum();
    }

    GrapeException exceeded(Principal scope, long held, long free) {
        return new GrapeException(
                ErrorCode.COLLECTION_LIMIT,
                "the scope " + scope.collections() + " may use half of what other keys leave, but would use " + held
                        + " of the remaining " + Math.max(0, held + free) + " " + unitAndRemedy);
    }
}
