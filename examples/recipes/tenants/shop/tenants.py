from uuid import NAMESPACE_URL, uuid5

from domain import CommandID

from shop.domain.campaign import Launch


def build_launch(tenant: str, name: str, *addresses: str, key: str) -> Launch:
    """Derive the command's id from the tenant too, since two can choose one idempotency key."""
    return Launch(
        command_id=CommandID(uuid5(NAMESPACE_URL, f"shop/{tenant}/{key}")),
        campaign_id=f"{tenant}/{name}",
        tenant=tenant,
        addresses=addresses,
    )
