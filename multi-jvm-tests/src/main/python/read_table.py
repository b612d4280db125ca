"""Reads Iceberg tables with pyiceberg, and prints one JSON value.

    read_table.py PROPERTIES tables                    the rows of each table of a REST catalog
    read_table.py PROPERTIES rows TABLE
    read_table.py PROPERTIES snapshots LOCATION COUNT  some snapshots of a metadata file, the last included

PROPERTIES are pyiceberg's, as a JSON object. Rows have the form in which Spark writes JSON: without
null fields, and with bytes in Base64.
"""

import base64
import datetime
import decimal
import json
import math
import sys

from pyiceberg.catalog import load_catalog
from pyiceberg.table import StaticTable


def encode(value):
    """As json.dumps, which cannot write a decimal with all its digits."""
    match value:
        case dict():
            fields = (f"{json.dumps(str(name))}:{encode(each)}" for name, each in value.items() if each is not None)
            return "{" + ",".join(fields) + "}"
        case list():
            return "[" + ",".join(map(encode, value)) + "]"
        case decimal.Decimal():
            return str(value)
        case bytes():
            value = base64.b64encode(value).decode()
        case datetime.datetime() | datetime.time():
            value = value.isoformat(timespec="microseconds").replace("+00:00", "Z")
        case datetime.date():
            value = value.isoformat()
        case float() if not math.isfinite(value):
            value = json.dumps(value)
    return json.dumps(value)


def scan(table, snapshot_id=None):
    return table.scan(snapshot_id=snapshot_id).to_arrow().to_pylist(maps_as_pydicts="strict")


def tables(properties):
    catalog = load_catalog("floe", **properties)
    names = [name for namespace in catalog.list_namespaces() for name in catalog.list_tables(namespace)]
    return {name[-1]: scan(catalog.load_table(name)) for name in names}


def rows(properties, name):
    return scan(load_catalog("floe", **properties).load_table(("floe", name)))


def snapshots(properties, location, count):
    table = StaticTable.from_metadata(location, properties)
    newest_first = sorted(table.snapshots(), key=lambda snapshot: -snapshot.sequence_number)
    chosen = newest_first[:: len(newest_first) // int(count) + 1]
    return [
        {"sequence": each.sequence_number, "summary": each.summary.additional_properties, "rows": scan(table, each.snapshot_id)}
        for each in reversed(chosen)
    ]


ACTIONS = {"tables": tables, "rows": rows, "snapshots": snapshots}
if __name__ == "__main__":
    print(encode(ACTIONS[sys.argv[2]](json.loads(sys.argv[1]), *sys.argv[3:])))
