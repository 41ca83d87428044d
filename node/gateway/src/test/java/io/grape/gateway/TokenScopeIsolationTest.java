package io.grape.gateway;

/** The attacks with a token. Each token differs in its scope, and names the victim in ways that only look like patterns. */
class TokenScopeIsolationTest extends ScopeIsolationTest {
    private int issued;

    @Override
    String credential(TestCluster cluster) {
        return TestCluster.token("""
                {'access': [{'collection': 'mine', 'access': 'rw'}, {'collection': 'mine-%d', 'access': 'rw'},
                  {'collection': '*', 'access': 'rw'}, {'collection': 'theirs*', 'access': 'rw'},
                  {'collection': '_restoring-@theirs', 'access': 'rw'}]}""".formatted(issued++));
    }
}
