from antithesis.assertions import always


def check(value):
    always(value == 1, "in the catalog", {})
