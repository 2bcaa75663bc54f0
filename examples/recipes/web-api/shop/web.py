"""A web API for the aggregate of `shop new aggregate account`. See docs/how-to/fastapi.md."""

from datetime import timedelta
from typing import Annotated, Any
from uuid import UUID, uuid4

from domain import Command, CommandID, NotFound, QueryHandler
from fastapi import Depends, FastAPI, Header, HTTPException, Response
from fastapi.concurrency import run_in_threadpool
from pydantic import BaseModel
from worker import Client, Result, compose, json_text, read_settings

from shop.domain.account import AccountID, Create, UpdateValue

STATUS_BY_REJECTION_CODE = {"not-found": 404, "already-exists": 409}
# With a time here, a request fails if no consumer takes it within that time.
EXPIRATION: timedelta | None = None


class NewValue(BaseModel):
    value: str


async def read_key(idempotency_key: Annotated[UUID | None, Header()] = None) -> CommandID:
    return CommandID(idempotency_key or uuid4())


Key = Annotated[CommandID, Depends(read_key)]


async def apply(client: Client, command: Command) -> None:
    try:
        outcome = await client.call_async(command, timeout=5, expiration=EXPIRATION)
    except ValueError as error:  # A field is invalid, and nothing was sent.
        raise HTTPException(422, str(error)) from None
    except TimeoutError:
        advice = f"Repeat the request with the header Idempotency-Key: {command.command_id}"
        raise HTTPException(504, advice) from None
    if outcome.result is not Result.APPLIED:
        code = outcome.body["code"]
        if outcome.result is Result.FAILED and code == "expired":
            raise HTTPException(410, "The request has expired. Send it with a new Idempotency-Key.")
        is_rejected = outcome.result is Result.REJECTED
        status = STATUS_BY_REJECTION_CODE.get(code, 422) if is_rejected else 500
        raise HTTPException(status, {"code": code, "reason": outcome.body["reason"]})


def create_app(client: Client, accounts: QueryHandler[Any]) -> FastAPI:
    """Take the client and the queries as arguments, so that a test can pass its own."""
    app = FastAPI()

    @app.get("/accounts/{account_id}")
    async def show(account_id: AccountID) -> Response:
        try:
            # A query blocks, so it runs in a thread.
            view = await run_in_threadpool(accounts.get, account_id)
        except NotFound:
            raise HTTPException(404) from None
        # FastAPI's own encoder would turn a decimal into a float.
        return Response(json_text(vars(view)), media_type="application/json")

    @app.put("/accounts/{account_id}")
    async def create(account_id: AccountID, key: Key) -> Response:
        await apply(client, Create(command_id=key, account_id=account_id))
        return await show(account_id)

    @app.patch("/accounts/{account_id}")
    async def update(account_id: AccountID, body: NewValue, key: Key) -> Response:
        await apply(client, UpdateValue(command_id=key, account_id=account_id, value=body.value))
        return await show(account_id)

    return app


def app_from_environment() -> FastAPI:
    settings = read_settings()
    # Not `read_database()`: a replica may not have the change yet.
    database = settings.open_database(read_only=True)
    return create_app(Client(settings), compose(settings).queries("account", database))
