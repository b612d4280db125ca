"""Runs SQL in an embedded engine, and prints a JSON array with the rows of each statement.

    query_engine.py duckdb|clickhouse STATEMENT...

Rows have the form of read_table.py. ClickHouse has one type for text and bytes, so its values are
text wherever they are valid UTF-8.
"""

import importlib.resources
import sys

import pyarrow
from read_table import encode


def in_duckdb(statements):
    import duckdb

    # DuckDB would otherwise download its extensions. It still checks the signatures of these.
    session = duckdb.connect(config={"autoinstall_known_extensions": False})
    for name in ("avro", "httpfs", "iceberg"):
        files = importlib.resources.files(f"duckdb_extension_{name}")
        session.install_extension(str(files / f"extensions/v{duckdb.__version__}/{name}.duckdb_extension"))
    session.execute("SET TimeZone = 'UTC'")
    return [rows(session.execute(each).to_arrow_table()) for each in statements]


def in_clickhouse(statements):
    from chdb.session import Session

    with Session() as session:
        session.query("SET output_format_arrow_string_as_string = 0, session_timezone = 'UTC'")
        results = [session.query(each, "Arrow").bytes() for each in statements]
    return [with_text(rows(pyarrow.ipc.open_file(each).read_all())) if each else [] for each in results]


def rows(table):
    return table.to_pylist(maps_as_pydicts="strict")


def with_text(value):
    match value:
        case dict():
            return {with_text(name): with_text(each) for name, each in value.items()}
        case list():
            return [with_text(each) for each in value]
        case bytes():
            try:
                return value.decode()
            except UnicodeDecodeError:
                pass
    return value


if __name__ == "__main__":
    print(encode({"duckdb": in_duckdb, "clickhouse": in_clickhouse}[sys.argv[1]](sys.argv[2:])))
