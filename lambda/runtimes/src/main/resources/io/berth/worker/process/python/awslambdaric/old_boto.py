"""Makes a boto3 before 1.28 use the endpoint variables. By itself it would call AWS."""

import os
import sys
from _frozen_importlib_external import PathFinder

from . import TYPE_CHECKING

if TYPE_CHECKING:
    from typing import Any

FIRST_WITH_VARIABLES = [1, 31]  # the botocore of boto3 1.28
POSITION_OF_ENDPOINT = 4  # among the arguments that follow the service's name


def find_session(path: "Any", own_directories: "list[str]") -> "Any":
    """Returns the spec of botocore.session, or None if the module is to stay as it is.

    A function that brings an old SDK has chosen it, whereas the host's just happens to be there.
    """
    version = getattr(sys.modules.get("botocore"), "__version__", "").split(".")[:2]
    if not all(map(str.isdigit, version)) or list(map(int, version)) >= FIRST_WITH_VARIABLES:
        return None
    spec: "Any" = PathFinder.find_spec("botocore.session", path)
    if not spec or not spec.origin:
        return None
    is_own = spec.origin.startswith(tuple(one + "/" for one in own_directories))
    if os.environ.get("BERTH_OLD_SDK_ENDPOINTS", "false" if is_own else "true") != "true":
        return None
    load = spec.loader.exec_module

    def load_and_redirect(module: "Any") -> None:
        load(module)
        if module.__name__ == spec.name:  # the loader of a zip serves its other modules too
            redirect(module.Session)

    spec.loader.exec_module = load_and_redirect
    return spec


def redirect(session_class: "Any") -> None:
    create = session_class.create_client

    def create_client(self: "Any", service_name: str, *args: "Any", **options: "Any") -> "Any":
        if len(args) <= POSITION_OF_ENDPOINT and options.get("endpoint_url") is None:
            options["endpoint_url"] = endpoint_of(self.get_service_model(service_name).service_id)
        return create(self, service_name, *args, **options)

    session_class.create_client = create_client


def endpoint_of(service_id: str) -> "str | None":
    if os.environ.get("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "").lower() == "true":
        return None
    own = "AWS_ENDPOINT_URL_" + service_id.upper().replace(" ", "_").replace("-", "_")
    return os.environ.get(own) or os.environ.get("AWS_ENDPOINT_URL") or None
