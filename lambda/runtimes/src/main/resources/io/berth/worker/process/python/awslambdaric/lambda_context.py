"""The second argument of a handler."""

import os
import time

from . import ENVIRON, TYPE_CHECKING
from .output import log_sink

if TYPE_CHECKING:
    from typing import Any, Iterable

# The context's variables as bytes and as text. They are decoded again only if they change.
known_values: "tuple[object, list[Any]]" = (), []


def describe(value: object, fields: "Iterable[str]") -> str:
    shown = ",".join(f"{field}={getattr(value, field)}" for field in fields)
    return f"{type(value).__name__}([{shown}])"


class Record:
    """Has only the fields in the __slots__ of its subclass."""

    __slots__: "Any" = []

    @classmethod
    def _of(cls, given: "dict[str, Any] | None") -> "Any":
        if given is None:
            return None
        record = cls()
        for field in cls.__slots__:
            setattr(record, field, given.get(field))
        return record

    def __repr__(self) -> str:
        return describe(self, self.__slots__)


class CognitoIdentity(Record):
    __slots__ = ["cognito_identity_id", "cognito_identity_pool_id"]


class ClientContext(Record):
    __slots__ = ["custom", "env", "client"]


class Client(Record):
    __slots__ = [
        "installation_id",
        "app_title",
        "app_version_name",
        "app_version_code",
        "app_package_name",
    ]


class LambdaContext:
    def __init__(
        self,
        invoke_id: str,
        client_context: "dict[str, Any] | None",
        cognito_identity: "dict[str, Any] | None",
        epoch_deadline_time_in_ms: int,
        invoked_function_arn: "str | None" = None,
        tenant_id: "str | None" = None,
    ) -> None:
        global known_values
        variable = ENVIRON._data.get
        values = (
            variable(b"AWS_LAMBDA_LOG_GROUP_NAME"),
            variable(b"AWS_LAMBDA_LOG_STREAM_NAME"),
            variable(b"AWS_LAMBDA_FUNCTION_NAME"),
            variable(b"AWS_LAMBDA_FUNCTION_MEMORY_SIZE"),
            variable(b"AWS_LAMBDA_FUNCTION_VERSION"),
        )
        if values != known_values[0]:
            known_values = values, [None if each is None else os.fsdecode(each) for each in values]
        self.aws_request_id = invoke_id
        (
            self.log_group_name,
            self.log_stream_name,
            self.function_name,
            self.memory_limit_in_mb,
            self.function_version,
        ) = known_values[1]
        self.invoked_function_arn = invoked_function_arn
        self.tenant_id = tenant_id
        self.client_context: "Any" = None
        if client_context is not None:
            self.client_context = ClientContext._of(client_context)
            self.client_context.client = Client._of(self.client_context.client)
        identity: "Any" = CognitoIdentity()
        if cognito_identity is None:
            identity.cognito_identity_id = identity.cognito_identity_pool_id = None
        else:
            identity.cognito_identity_id = cognito_identity.get("cognitoIdentityId")
            identity.cognito_identity_pool_id = cognito_identity.get("cognitoIdentityPoolId")
        self.identity = identity
        self._epoch_deadline_time_in_ms = epoch_deadline_time_in_ms

    def get_remaining_time_in_millis(self) -> int:
        return max(0, self._epoch_deadline_time_in_ms - int(time.time() * 1000))

    def log(self, msg: object) -> None:
        log_sink.log(str(msg))

    def __repr__(self) -> str:
        fields = """aws_request_id log_group_name log_stream_name function_name memory_limit_in_mb
            function_version invoked_function_arn client_context identity tenant_id"""
        return describe(self, fields.split())
